using Daybook.Core.Common;
using Daybook.Projections;

namespace Daybook.Core.Log;

/// <summary>Reads the committed events of a partition on from the place that it keeps, and passes over those that have expired,
/// and over <see cref="CutCommits"/>. <see cref="TagCopies"/> decides in which streams a tagged event appears.
/// With a <see cref="RangeFilter"/> it skips ranges by their summaries, so a batch may span far more records than were asked for.
/// One user at a time.</summary>
internal sealed class FeedCursor(PartitionId partition, JournalReader journal, JournalOffset from, JournalSummaries? summaries = null)
    : IAsyncDisposable
{
    // What one batch may hold in memory; at least one entry is returned however large it is.
    private const long MaxBatchBytes = 32 << 20;

    private const long MaxStepBytes = 1 << 20;

    /// <summary>Each skip may fetch a block of summaries, so a batch ends after this many and the reader sees progress.</summary>
    private const int MaxSkips = 32;

    private readonly JournalCursor _entries = new(journal, from);
    private readonly RecordReader _records = new(journal);
    private RangeSkipper? _skipper;
    private bool _lacksEvents;
    private bool _hasCutCommit;
    private bool _withCopies;

    /// <summary>The offset of the next record.</summary>
    public JournalOffset Next => _entries.Next;

    /// <summary>Receives the shares of the entries whose events are read; null if nobody needs them.</summary>
    public List<RecordShare>? Shares { get; init; }

    /// <summary>Receives the entries that are read; null if nobody needs them.</summary>
    public List<JournalEntry>? Entries { get; init; }

    /// <summary>Receives what is left of the events that have expired; null if nobody needs it.</summary>
    public List<StreamSlice>? Expired { get; init; }

    /// <summary>Reads the next records.</summary>
    /// <param name="end">No record from here on is returned.</param>
    /// <param name="maxRecords">About the most records, and events; at least one entry's worth is returned.</param>
    /// <param name="cancellationToken">Stops reading.</param>
    /// <returns>Null when nothing more is known to be confirmed: see <see cref="WaitAsync"/>.</returns>
    /// <exception cref="DaybookException">As for <see cref="JournalCursor.ReadAsync"/>; the cursor is then of no more use.</exception>
    public ValueTask<FeedBatch?> ReadAsync(JournalOffset end, int maxRecords, CancellationToken cancellationToken) =>
        ReadAsync(end, maxRecords, withCopies: false, filter: null, cancellationToken);

    /// <summary>Reads the next records. <paramref name="withCopies"/> returns a tagged event in each of its streams.</summary>
    public async ValueTask<FeedBatch?> ReadAsync(
        JournalOffset end, int maxRecords, bool withCopies, RangeFilter? filter, CancellationToken cancellationToken)
    {
        var first = Next;
        (_lacksEvents, _hasCutCommit, _withCopies) = (false, false, withCopies);
        var events = new List<RecordedEvent>();
        maxRecords = Math.Max(maxRecords, 1); // reading nothing would look like the end of the journal
        for (var read = default(Progress); read.Records < maxRecords && events.Count < maxRecords && read.IsBelow(MaxBatchBytes);)
        {
            var at = Next;
            if (filter is not null && await TrySkipAsync(filter, end, cancellationToken).ConfigureAwait(false))
            {
                read.Skips++;
                continue;
            }
            if (await _entries.ReadAsync(end, cancellationToken).ConfigureAwait(false) is not { } entry)
                break;
            await ReadEntryAsync(entry, first, events, cancellationToken).ConfigureAwait(false);
            read.Add(entry, at);
        }
        var batch = Next <= first ? null : withCopies ? new FeedBatch(first, Next, events) : TagCopies.Batch(first, Next, events);
        return batch is not null && _lacksEvents ? batch with { LacksEvents = true, HasCutCommit = _hasCutCommit } : batch;
    }

    /// <summary>Reads the next records for a reader by transaction.</summary>
    public async ValueTask<StepBatch?> ReadStepsAsync(
        JournalOffset end, int maxRecords, RangeFilter? filter, CancellationToken cancellationToken)
    {
        var (first, steps) = (Next, new List<JournalStep>());
        for (var read = default(Progress); read.Records < Math.Max(maxRecords, 1) && read.IsBelow(MaxStepBytes);)
        {
            var at = Next;
            if (filter is not null && await TrySkipAsync(filter.WithBranches, end, cancellationToken).ConfigureAwait(false))
            {
                read.Skips++;
                continue;
            }
            if (await _entries.ReadAsync(end, cancellationToken).ConfigureAwait(false) is not { } entry)
                break;
            JournalStep.Read(partition, entry, first, steps);
            read.Add(entry, at);
        }
        return Next > first ? new StepBatch(Next, steps) : null;
    }

    /// <inheritdoc cref="JournalCursor.WaitAsync"/>
    public ValueTask<bool> WaitAsync(CancellationToken cancellationToken) => _entries.WaitAsync(cancellationToken);

    public ValueTask DisposeAsync() => _entries.DisposeAsync();

    private ValueTask<bool> TrySkipAsync(RangeFilter filter, JournalOffset end, CancellationToken cancellationToken) =>
        summaries is null ? new(false) : (_skipper ??= new(summaries, _entries)).TrySkipAsync(filter, end, cancellationToken);

    private async ValueTask ReadEntryAsync(JournalEntry entry, JournalOffset first, List<RecordedEvent> events,
        CancellationToken cancellationToken)
    {
        if (Shares is not null)
            RecordShare.Read(partition, entry, Shares);
        Entries?.Add(entry);
        var offset = entry.Frame.First;
        foreach (var place in entry.Places())
        {
            if (offset >= first)
            {
                var at = new Location(entry.Ledger, entry.Entry, place);
                try
                {
                    foreach (var slice in await _records.SlicesAsync(entry, at, offset, cancellationToken).ConfigureAwait(false))
                        Add(slice, events);
                }
                catch (DaybookException e) when (e.Code == ErrorCode.Truncated)
                {
                    (_lacksEvents, _hasCutCommit) = (true, true);
                }
            }
            offset = offset.Plus(1);
        }
    }

    private void Add(StreamSlice slice, List<RecordedEvent> events)
    {
        _lacksEvents |= slice.HasExpired;
        if (slice.HasExpired)
            Expired?.Add(slice);
        foreach (var recorded in slice.HasExpired ? [] : slice.Events(partition))
        {
            if (_withCopies || TagCopies.IsFirstOfCategory(recorded))
                events.Add(recorded);
        }
    }

    /// <summary>The work that has gone into a batch.</summary>
    private record struct Progress(long Records, long Bytes, int Skips)
    {
        public readonly bool IsBelow(long maxBytes) => Bytes < maxBytes && Skips < MaxSkips;

        public void Add(in JournalEntry entry, JournalOffset from) =>
            (Records, Bytes) = (Records + entry.Frame.Next.Value - from.Value, Bytes + entry.Data.Length);
    }
}
