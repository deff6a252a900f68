using System.Globalization;
using Daybook.Cli.Books;
using Daybook.Core.Log;
using Daybook.Core.Operations;
using Daybook.Diagnostics;

namespace Daybook.Cli.Importing;

/// <summary>Appends the commands of an export that a book does not have yet. The book's streams are the only record of progress.</summary>
/// <param name="file">The export.</param>
/// <param name="contents">What it holds.</param>
/// <param name="book">The book, opened for an import.</param>
/// <param name="layout">Its layout.</param>
internal sealed class JsonLinesImport(ExportFile file, ExportContents contents, StoredBook book, BookLayout layout) : IDisposable
{
    private readonly TemporaryMap<PresentStream> _present = new();
    private readonly PartitionEvents _own = new(contents.Own, layout);
    private long _appended;

    /// <summary>The line of the command that is being appended; 0 at other times.</summary>
    private long _line;

    /// <summary>Whether the partitions' own streams are copied. If not, their lines do not count as events of the file.</summary>
    public bool CopiesOwnStreams { get; private set; } = contents.Own.Fit(layout, contents.Layout);

    /// <summary>Whether reactions and outlets that start with new events skip the imported ones.</summary>
    public bool AsHistory { get; init; }

    /// <returns>How many events were appended, and whether the file's shapes were added after different ones of the book.</returns>
    /// <exception cref="DaybookException">The book has other events in a stream, or does not accept a command.</exception>
    public async Task<(long Appended, bool HasMixedShapes)> RunAsync(ProgressMeter meter, CancellationToken cancellationToken)
    {
        try
        {
            var hasMixedShapes = await book.ImportAsync(
                contents.Records.Select(each => each.Records), Missing(meter, cancellationToken).Concat(MissingInOwnStreams()),
                cancellationToken, AsHistory).ConfigureAwait(false);
            return (_appended, hasMixedShapes);
        }
        catch (DaybookException error) when (_line > 0)
        {
            var advice = error.Code is ErrorCode.TooLarge or ErrorCode.VersionMismatch ? "" : " Run the same command again to resume.";
            throw file.ErrorAt(_line, error.Message + advice, error.Code, error);
        }
    }

    /// <summary>Checks that what the book has of each stream is the start of that stream in the file. Call it first, unless the book is
    /// new.</summary>
    /// <returns>How many events the book has.</returns>
    public async Task<long> CompareAsync(ProgressMeter meter, CancellationToken cancellationToken)
    {
        var events = await CountBookAsync(meter, cancellationToken).ConfigureAwait(false);
        var flawOf = await BookOperations.ReadImportCheckAsync(book, cancellationToken).ConfigureAwait(false);
        foreach (var line in events == 0 && flawOf is null ? [] : file.Read(null, cancellationToken))
        {
            var e = line.Event;
            meter.Add();
            if (e.Version.Value > (_present[e.Stream.Value]?.Version ?? 0) && flawOf?.Invoke(e) is { } flaw)
                throw file.ErrorAt(line.Number, $"{flaw} Nothing was imported.");
            if (_present[e.Stream.Value] is { } found && e.Version.Value - EventJson.VersionsOf(e) < found.Version)
                _present[e.Stream.Value] = found with
                {
                    InFile = line.IsRemains ? found.InFile : Count(found.InFile, e), Line = found.Line == 0 ? line.Number : found.Line,
                };
        }
        var different = _present.InOrder().Where(each => each.Value.Line > 0 && each.Value.InFile != each.Value.InBook);
        CopiesOwnStreams &= !different.Any(each => IsOwn(each.Key));
        var (stream, first) = different.Where(each => !IsOwn(each.Key)).DefaultIfEmpty().MinBy(each => each.Value.Line);
        return first.Line == 0 ? events : throw file.ErrorAt(first.Line,
            $"The book already has other events in stream '{stream}'. Nothing was imported. Import into a new book.",
            ErrorCode.VersionMismatch);
    }

    public void Dispose()
    {
        _present.Dispose();
        _own.Dispose();
    }

    private static bool IsOwn(string stream) => EventJson.IsPartitionStream(new StreamId(stream));

    /// <summary>Leaves out what an import by 0.2.0 changed: ids, headers, and the whitespace and escapes of JSON.</summary>
    private static StreamTally Count(StreamTally tally, RecordedEvent e) =>
        tally.With(e.Type, EventJson.Printed(e.Data.Span), new CommandOptions
        {
            CausationId = e.Metadata.CausationId, CorrelationId = e.Metadata.CorrelationId, Tenant = e.Metadata.Tenant,
        });

    private async Task<long> CountBookAsync(ProgressMeter meter, CancellationToken cancellationToken)
    {
        await book.ImportAsync([], [], cancellationToken).ConfigureAwait(false); // resolves what an interrupted import left in doubt
        var stored = BookOperations.Of(book, keys: null, explainMissingLedger: _ => default).OpenEventsWithCopiesAsync(cancellationToken);
        var events = 0L;
        await foreach (var e in (await stored.ConfigureAwait(false)).ConfigureAwait(false))
        {
            var tally = Count(_present[e.Stream.Value]?.InBook ?? default, e);
            _present[e.Stream.Value] = new(tally, IsOwn(e.Stream.Value) ? tally.Events : e.Version.Value, InFile: default, Line: 0);
            _own.Note(e);
            meter.Add();
            events++;
        }
        return events;
    }

    private IEnumerable<(IReadOnlyList<RecordedEvent>, PartitionId?)> Missing(ProgressMeter meter, CancellationToken cancellationToken)
    {
        foreach (var parts in contents.Commands)
        {
            var (events, transaction, isRemains) = (new List<RecordedEvent>(), default(string), false);
            foreach (var line in parts.SelectMany(part => file.Read(part, cancellationToken)))
            {
                (var e, transaction, isRemains) = (line.Event, line.Json.Transaction, line.IsRemains);
                if (!isRemains)
                    meter.Add();
                // The book knows which remains it has. The lines share their large metadata.
                if (isRemains || e.Version.Value > (_present[e.Stream.Value]?.Version ?? 0))
                    events.Add(events is [.., var last] && last.Position == e.Position ? e with { Metadata = last.Metadata } : e);
            }
            events.RemoveAll(e => !CopiesOwnStreams && EventJson.IsPartitionStream(e.Stream));
            if (events.Count == 0)
                continue;
            events.ForEach(_own.Note);
            if (events is [var own] && EventJson.IsPartitionStream(own.Stream))
                events[0] = own with { Version = default }; // the book may have truncated earlier events of its own
            _line = parts[0].Number;
            yield return (EventJson.AsEmitted(events), isRemains ? null : CoordinatorOf(transaction));
            (_line, _appended) = (0, _appended + (isRemains ? 0 : events.Count));
        }
    }

    private IEnumerable<(IReadOnlyList<RecordedEvent>, PartitionId?)> MissingInOwnStreams()
    {
        foreach (var e in _own.Ends().Concat(_own.Erasures()))
            yield return ([e], null);
    }

    /// <summary>The id of a transaction across partitions begins with the partition that retries of its command are sent to.</summary>
    private PartitionId? CoordinatorOf(string? transaction) =>
        layout == contents.Layout && transaction?.Split('.') is [var first, _, _]
        && int.TryParse(first, NumberStyles.None, CultureInfo.InvariantCulture, out var coordinator) && coordinator < layout.Partitions
        ? new PartitionId(coordinator)
        : null;

    /// <summary>A stream that the book has.</summary>
    /// <param name="InBook">Its events there.</param>
    /// <param name="Version">The version of the last of them.</param>
    /// <param name="InFile">As many events of the file, or all that it has.</param>
    /// <param name="Line">The first line of those; 0 for none.</param>
    private readonly record struct PresentStream(StreamTally InBook, long Version, StreamTally InFile, long Line);
}
