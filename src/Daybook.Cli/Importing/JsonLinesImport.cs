using System.Globalization;
using Daybook.Core.Log;
using Daybook.Core.Operations;
using Daybook.Diagnostics;

namespace Daybook.Cli.Importing;

/// <summary>Appends the commands of an export that a book does not have yet. The book's streams are the only record of progress.</summary>
/// <param name="file">The export.</param>
/// <param name="contents">What it holds.</param>
/// <param name="book">The book, opened for an import.</param>
/// <param name="partitions">The number of its partitions.</param>
internal sealed class JsonLinesImport(ExportFile file, ExportContents contents, StoredBook book, int partitions)
{
    private long _appended;

    /// <summary>The line of the command that is being appended; 0 at other times.</summary>
    private long _line;

    /// <returns>How many events were appended, and whether the file's shapes were added after different ones of the book.</returns>
    /// <exception cref="DaybookException">The book has other events in a stream, or does not accept a command.</exception>
    public async Task<(long Appended, bool HasMixedShapes)> RunAsync(bool isNew, ProgressMeter meter, CancellationToken cancellationToken)
    {
        var present = isNew ? [] : await CompareAsync(cancellationToken).ConfigureAwait(false);
        try
        {
            var hasMixedShapes = await book.ImportAsync(
                contents.Records.Select(each => each.Records), Missing(present, meter, cancellationToken), cancellationToken)
                .ConfigureAwait(false);
            return (_appended, hasMixedShapes);
        }
        catch (DaybookException error) when (_line > 0)
        {
            var advice = error.Code is ErrorCode.TooLarge or ErrorCode.VersionMismatch ? "" : " Run the same command again to resume.";
            throw file.ErrorAt(_line, error.Message + advice, error.Code, error);
        }
    }

    /// <summary>Leaves out what an import by 0.2.0 changed: ids, headers, and the whitespace and escapes of JSON.</summary>
    private static StreamTally Count(Dictionary<StreamId, StreamTally> tallies, RecordedEvent e) =>
        tallies[e.Stream] = tallies.GetValueOrDefault(e.Stream).With(e.Type, EventJson.Printed(e.Data.Span), new CommandOptions
        {
            CausationId = e.Metadata.CausationId, CorrelationId = e.Metadata.CorrelationId, Tenant = e.Metadata.Tenant,
        });

    /// <summary>Checks that what the book has of each stream is the start of that stream in the file.</summary>
    /// <returns>The streams of the book.</returns>
    private async Task<Dictionary<StreamId, StreamTally>> CompareAsync(CancellationToken cancellationToken)
    {
        await book.ImportAsync([], [], cancellationToken).ConfigureAwait(false); // resolves what an interrupted import left in doubt
        Dictionary<StreamId, StreamTally> inBook = [], inFile = [];
        var stored = BookOperations.Of(book, keys: null, explainMissingLedger: _ => default).OpenEventsWithCopiesAsync(cancellationToken);
        await foreach (var recorded in (await stored.ConfigureAwait(false)).ConfigureAwait(false))
            Count(inBook, recorded);
        var unmatched = new Dictionary<StreamId, long>();
        foreach (var (range, e, _) in inBook.Count == 0 ? [] : file.Read(null, cancellationToken))
        {
            if (!inBook.TryGetValue(e.Stream, out var present) || e.Version.Value > present.Events)
                continue;
            if (Count(inFile, e) == present)
                unmatched.Remove(e.Stream);
            else
                unmatched.TryAdd(e.Stream, range.Number);
        }
        if (unmatched.Count == 0)
            return inBook;
        var (stream, line) = unmatched.MinBy(each => each.Value);
        throw file.ErrorAt(line, $"The book already has other events in stream '{stream}'. Nothing was imported. Import into a new book.",
            ErrorCode.VersionMismatch);
    }

    private IEnumerable<(IReadOnlyList<RecordedEvent>, PartitionId?)> Missing(
        Dictionary<StreamId, StreamTally> present, ProgressMeter meter, CancellationToken cancellationToken)
    {
        foreach (var parts in contents.Commands)
        {
            var (events, transaction) = (new List<RecordedEvent>(), default(string));
            foreach (var (_, e, json) in parts.SelectMany(part => file.Read(part, cancellationToken)))
            {
                meter.Add();
                transaction = json.Transaction;
                if (e.Version.Value > present.GetValueOrDefault(e.Stream).Events) // the lines share their metadata, which may be large
                    events.Add(events is [.., var last] && last.Position == e.Position ? e with { Metadata = last.Metadata } : e);
            }
            if (events.Count == 0)
                continue;
            _line = parts[0].Number;
            yield return (events, CoordinatorOf(transaction));
            (_line, _appended) = (0, _appended + events.Count);
        }
    }

    /// <summary>The id of a transaction across partitions begins with the partition that retries of its command are sent to.</summary>
    private PartitionId? CoordinatorOf(string? transaction) =>
        partitions == contents.Partitions && transaction?.Split('.') is [var first, _, _]
        && int.TryParse(first, NumberStyles.None, CultureInfo.InvariantCulture, out var coordinator) && coordinator < partitions
        ? new PartitionId(coordinator)
        : null;
}
