using Daybook.Cli.Progress;

namespace Daybook.Cli.Importing;

/// <summary>
/// Appends the events of an export that a book does not have yet. The book's streams are the only record of progress. Only appends with
/// the same time are in flight together.
/// </summary>
/// <param name="file">The export; <see cref="ExportContents"/> has checked it.</param>
/// <param name="withCopies">Its streams that hold copies of tagged events.</param>
/// <param name="book">The book.</param>
internal sealed class JsonLinesImport(ExportFile file, IReadOnlySet<StreamId> withCopies, TargetBook book)
{
    private const int MaxInFlight = 1000;

    private readonly Dictionary<StreamId, Task> _inFlight = [];

    /// <returns>How many events were appended.</returns>
    /// <exception cref="DaybookException">The book has other events in a stream, or does not accept a line.</exception>
    public async Task<long> RunAsync(Meter meter, CancellationToken cancellationToken)
    {
        var present = await CompareAsync(cancellationToken).ConfigureAwait(false);
        var (appended, previous, time) = (0L, default(CommandId), default(DateTimeOffset));
        foreach (var append in ExportedAppend.Group(file.Read(cancellationToken).Where(IsMissing)))
        {
            // An append that is retried under another id falls behind those in flight. The end of a timer must not overtake its start.
            var isAlone = append.Metadata.CommandId == previous || ExportContents.IsOwnStream(append.Stream);
            if (isAlone || append.Metadata.Time != time || _inFlight.ContainsKey(append.Stream)
                || _inFlight.Count == MaxInFlight)
                await FlushAsync().ConfigureAwait(false);
            time = append.Metadata.Time;
            _inFlight[append.Stream] = AppendAsync(append);
            if (isAlone)
                await FlushAsync().ConfigureAwait(false);
            (appended, previous) = (appended + append.Lines.Count, append.Metadata.CommandId);
        }
        await FlushAsync().ConfigureAwait(false);
        return appended;

        bool IsMissing(ExportLine line)
        {
            meter.Add();
            return line.Event.Version.Value > present.GetValueOrDefault(line.Event.Stream).Events;
        }
    }

    /// <summary>Ids and headers are left out, because the import may change them.</summary>
    private static StreamTally Count(Dictionary<StreamId, StreamTally> tallies, RecordedEvent e) =>
        tallies[e.Stream] = tallies.GetValueOrDefault(e.Stream).With(e.Type, e.Data.Span, new CommandOptions
        {
            CausationId = e.Metadata.CausationId, CorrelationId = e.Metadata.CorrelationId, Tenant = e.Metadata.Tenant,
        });

    /// <summary>Checks that what the book has of each stream is the start of that stream in the file.</summary>
    /// <returns>The streams of the book.</returns>
    private async Task<Dictionary<StreamId, StreamTally>> CompareAsync(CancellationToken cancellationToken)
    {
        Dictionary<StreamId, StreamTally> inBook = [], inFile = [];
        var stored = book.ReadAsync().Where(e => !withCopies.Contains(e.Stream))
            .Concat(withCopies.ToAsyncEnumerable().SelectMany(each => IBookHost.Of(book.Book).ReadStoredAsync(each, cancellationToken)));
        await foreach (var recorded in stored.WithCancellation(cancellationToken).ConfigureAwait(false))
            Count(inBook, recorded);
        if (inBook.Count == 0)
            return inBook;
        var unmatched = new Dictionary<StreamId, long>();
        foreach (var (number, e) in file.Read(cancellationToken))
        {
            if (!inBook.TryGetValue(e.Stream, out var present) || e.Version.Value > present.Events)
                continue;
            if (Count(inFile, e) == present)
                unmatched.Remove(e.Stream);
            else
                unmatched.TryAdd(e.Stream, number);
        }
        if (unmatched.Count == 0)
            return inBook;
        var (stream, line) = unmatched.MinBy(each => each.Value);
        throw file.ErrorAt(line, $"The book already has other events in stream '{stream}'. Nothing was imported. Import into a new book.",
            ErrorCode.VersionMismatch);
    }

    private async Task AppendAsync(ExportedAppend append)
    {
        try
        {
            await append.AppendToAsync(book.Book).ConfigureAwait(false);
        }
        catch (DaybookException error)
        {
            throw file.ErrorAt(append.Lines[0].Number, error.Message, error.Code, error);
        }
    }

    private async Task FlushAsync()
    {
        await Task.WhenAll(_inFlight.Values).ConfigureAwait(false);
        _inFlight.Clear();
    }
}
