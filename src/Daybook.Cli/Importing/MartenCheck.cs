using System.Globalization;
using Daybook.Cli.Progress;
using Daybook.Cli.Reports;

namespace Daybook.Cli.Importing;

/// <summary>Compares a book with what was read from Marten: the events, their times, their order, and which streams are archived.</summary>
/// <param name="isByTenant">Whether Marten orders only the events of each tenant.</param>
internal sealed class MartenCheck(bool isByTenant) : IDisposable
{
    private const int MostDifferences = 10;
    private const string Headline = "stream\tevents in Marten\tevents in the book\tchecksum in Marten\tchecksum in the book";
    private const string Remedy = "All events are copied. To correct this, stop Marten's writers and import into a new book. " +
        "A changed mapping file needs a new book too.";
    private const string OtherEvents = "The book has events that Marten lacks. Either a stream was deleted and restarted in Marten, or " +
        "lost events there, or the application has appended to it in the book. An import cannot replace events, even those of a deleted " +
        "aggregate. For Marten's states, import into a new book.";

    private readonly Dictionary<string, long> _greatest = [];
    private long _misplaced;

    /// <summary>The streams of the book.</summary>
    public TemporaryMap<MartenTally> There { get; } = new();

    /// <summary>Reads the book. Call it once, before anything else.</summary>
    /// <param name="book">The book.</param>
    /// <param name="isOrdered">Selects the streams whose order is checked. The book may have those of other stores too.</param>
    /// <param name="progress">Receives progress reports.</param>
    public Task CountAsync(TargetBook book, Func<string, bool> isOrdered, TextWriter progress) =>
        ProgressLines.RunAsync(progress, "events of the book", count: null, async meter =>
        {
            await foreach (var e in book.ReadAsync().ConfigureAwait(false))
            {
                var tally = (There[e.Stream.Value] ?? default).With(e);
                There[e.Stream.Value] = tally;
                if (MartenTally.SequenceOf(e.Metadata) is not null && isOrdered(e.Stream.Value))
                    NoteNumber(isByTenant ? e.Metadata.Tenant ?? "" : "", tally.Place);
                meter.Add();
            }
            return meter.Done;
        });

    /// <returns>Whether both sides are equal.</returns>
    public async Task<bool> CompareAsync(TemporaryMap<CopiedStream> streams, VanishedStreams expected, string? report, TextWriter output)
    {
        var vanished = There.InOrder().Where(s => streams[s.Key] is null && expected.IsUndecided(s.Key, s.Value))
            .Select(s => (s.Key, Marten: default(MartenTally), Book: s.Value));
        var lines = streams.InOrder().Select(s => (s.Key, Marten: s.Value.Tally, Book: There[s.Key] ?? default)).Concat(vanished);
        if (report is not null)
            await File.WriteAllLinesAsync(report, lines.Select(l => Line(l.Key, l.Marten.Content, l.Book.Content)).Prepend(Headline))
                .ConfigureAwait(false);
        var (all, different, hasSameEvents) = (0L, 0L, true);
        var gone = 0L;
        var hasOtherEvents = false;
        string? firstGone = null;
        foreach (var (stream, marten, copy) in lines)
        {
            if (marten.Content.Events == 0 && gone++ == 0)
                firstGone = stream;
            hasOtherEvents |= marten.Content.Events > 0 && marten.Content != copy.Content;
            (all, hasSameEvents) = (all + 1, hasSameEvents && marten.Content == copy.Content);
            if (marten != copy && different++ < MostDifferences)
                await LineWriter.KeepingLayout(output).WriteLineAsync($"differs: {Difference(stream, marten, copy)}").ConfigureAwait(false);
        }
        if (firstGone is not null)
            await output.WriteLineAsync(VanishedStreams.Describe(gone, firstGone)).ConfigureAwait(false);
        if (hasOtherEvents)
            await output.WriteLineAsync(OtherEvents).ConfigureAwait(false);
        if (_misplaced > 0)
            await output.WriteLineAsync($"The book has {Plural.Of(_misplaced, "event")} later than in Marten's order.")
                .ConfigureAwait(false);
        await output.WriteLineAsync(different + _misplaced == 0
            ? string.Create(CultureInfo.InvariantCulture,
                $"All {all:N0} streams have the same events on both sides, by count and checksum. Times, order and archiving agree.")
            : string.Create(CultureInfo.InvariantCulture, $"{different:N0} of {all:N0} streams differ. {(hasSameEvents ? Remedy : "")}")
                .TrimEnd()).ConfigureAwait(false);
        return different + _misplaced == 0;
    }

    public void Dispose() => There.Dispose();

    private static string Difference(string stream, MartenTally marten, MartenTally book) =>
        marten.Content.Events == 0 ? $"{stream}\tis not in Marten"
        : marten.Content != book.Content
            ? $"{stream}\thas {Plural.Of(marten.Content.Events, "event")} in Marten and " +
                $"{Plural.Of(book.Content.Events, "event")} in the book"
        : marten.History != book.History ? $"{stream}\thas other times or numbers, as after an import by a release before 0.5.0"
        : $"{stream}\twas {(marten.IsArchived ? "archived" : "unarchived")} in Marten after its last event was copied";

    private static string Line(string stream, StreamTally marten, StreamTally book) =>
        string.Create(CultureInfo.InvariantCulture,
            $"{stream}\t{marten.Events}\t{book.Events}\t{marten.Checksum:x32}\t{book.Checksum:x32}");

    private void NoteNumber(string sequence, long number)
    {
        if (number < _greatest.GetValueOrDefault(sequence))
            _misplaced++;
        else
            _greatest[sequence] = number;
    }
}
