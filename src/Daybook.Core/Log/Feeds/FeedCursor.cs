using System.Runtime.InteropServices;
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
    public const long MaxStepBytes = 4 << 20;
    private const long LeastRunBytes = 256 << 10;

    /// <summary>Each skip may fetch a block of summaries, so a batch ends after this many and the reader sees progress.</summary>
    private const int MaxSkips = 32;

    private readonly JournalCursor _entries = new(journal, from);
    private RecordReader _records = new(journal);
    private RangeSkipper? _skipper;
    private HashSet<StreamId>? _expiredStreams;
    private bool _lacksEvents;
    private bool _hasCutCommit;
    private bool _withCopies;
    private Progress _read;
    private (JournalEntry Entry, JournalOffset Next, JournalManifest Manifest)? _rest; // the last batch ended inside this entry

    /// <summary>The offset of the next record.</summary>
    public JournalOffset Next => _rest?.Next ?? _entries.Next;

    /// <summary>About how much it holds between two reads.</summary>
    public long Bytes { get; private set; }

    /// <summary>Whether the entry that it has read in part may have been rewritten or truncated since.</summary>
    public bool IsOutdated => _rest is { } rest && !ReferenceEquals(rest.Manifest, journal.Manifest);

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
        JournalOffset end, ReadLimit limit, bool withCopies, RangeFilter? filter, CancellationToken cancellationToken)
    {
        var (first, events) = (Next, new List<RecordedEvent>());
        (_lacksEvents, _hasCutCommit, _withCopies) = (false, false, withCopies);
        using var grant = limit.Bytes is null ? journal.Holder?.Take(ReadLimit.LeastBytes, journal.CacheBytes) : null;
        Begin(limit.Records, limit.Bytes ?? grant?.Bytes ?? journal.CacheBytes);
        while (events.Count < _read.MostRecords
            && await NextEntryAsync(end, filter, cancellationToken).ConfigureAwait(false) is { } next)
            await ReadEntryAsync(next.Entry, next.From, mayCut: limit.Bytes is not null, events, cancellationToken).ConfigureAwait(false);
        await EndAsync(end).ConfigureAwait(false);
        if (Next <= first)
            return null;
        var batch = withCopies ? new FeedBatch(first, Next, events) : TagCopies.Batch(first, Next, events);
        var expired = _expiredStreams;
        _expiredStreams = null;
        return batch with
        {
            LacksEvents = _lacksEvents, ExpiredStreams = expired, HasCutCommit = _hasCutCommit, StoredBytes = _read.Stored,
        };
    }

    /// <summary>Reads the next records for a reader by transaction, which holds three such batches of each partition.</summary>
    public async ValueTask<StepBatch?> ReadStepsAsync(
        JournalOffset end, ReadLimit size, RangeFilter? filter, CancellationToken cancellationToken)
    {
        var (first, steps) = (Next, new List<JournalStep>());
        Begin(size.Records, size.Bytes ?? Math.Clamp(journal.CacheBytes / 4, ReadLimit.LeastBytes, MaxStepBytes));
        while (await NextEntryAsync(end, filter?.WithBranches, cancellationToken).ConfigureAwait(false) is { } next)
        {
            var (reached, bytes) = JournalStep.Read(partition, next.Entry, next.From, steps, _read.Room);
            (_read.Stored, _read.Decoded) = (_read.Stored + next.Entry.Data.Length, _read.Decoded + bytes);
            if (reached < next.Entry.Frame.Next)
                _rest = (next.Entry, reached, _read.Manifest);
        }
        await EndAsync(end).ConfigureAwait(false);
        return Next > first ? new StepBatch(Next, steps) : null;
    }

    /// <inheritdoc cref="JournalCursor.WaitAsync"/>
    public ValueTask<bool> WaitAsync(CancellationToken cancellationToken) => _entries.WaitAsync(cancellationToken);

    /// <summary>Reads what is known to be durable. The store's reader may learn of it a little later than the owner.</summary>
    public async ValueTask<T> ReadDurableAsync<T>(Func<FeedCursor, ValueTask<T?>> read, CancellationToken cancellationToken)
        where T : class
    {
        for (var mayGrow = true; ; mayGrow = await WaitAsync(cancellationToken).ConfigureAwait(false))
        {
            if (await read(this).ConfigureAwait(false) is { } batch)
                return batch;
            if (!mayGrow)
                throw new DaybookException(ErrorCode.Corrupted,
                    $"The journal of partition {partition} ends before offset {Next}, though later records are durable.");
        }
    }

    /// <summary>Keeps only its place.</summary>
    public ValueTask DropBuffersAsync()
    {
        var rest = _rest;
        (_rest, _records, Bytes) = (null, new(journal), 0);
        return rest is var (entry, next, _) ? _entries.SkipAsync(next, entry.Ledger, new(entry.Entry)) : _entries.DisposeAsync();
    }

    public ValueTask DisposeAsync() => _entries.DisposeAsync();

    private ValueTask<bool> TrySkipAsync(RangeFilter filter, JournalOffset end, CancellationToken cancellationToken) =>
        summaries is null ? new(false) : (_skipper ??= new(summaries, _entries)).TrySkipAsync(filter, end, cancellationToken);

    /// <summary>At least one record is read, because reading nothing would look like the end of the journal.</summary>
    private void Begin(int records, long bytes)
    {
        _read = new Progress(Math.Max(records, 1), Math.Max(bytes, 1), journal.Manifest);
        // Stored bytes are about a quarter of a batch. What is read beyond that must fit into the cache of idle cursors.
        _entries.RunBytes = bytes < ReadLimit.LeastBytes ? bytes : Math.Max(LeastRunBytes, Math.Max(bytes, journal.CacheBytes) / 4);
    }

    private async ValueTask EndAsync(JournalOffset end)
    {
        if (Next >= end)
            await _entries.DisposeAsync().ConfigureAwait(false); // only ends its run, which still has the last entries
        if (_records.Bytes > journal.CacheBytes)
            _records = new(journal);
        Bytes = _entries.BytesAhead + _records.Bytes + (_rest?.Entry.Data.Length ?? 0);
    }

    /// <returns>The entry and its first unread record; null if the batch is full, or nothing more is confirmed.</returns>
    private async ValueTask<(JournalEntry Entry, JournalOffset From)?> NextEntryAsync(
        JournalOffset end, RangeFilter? filter, CancellationToken cancellationToken)
    {
        for (; !_read.IsFull; _read.Skips++)
        {
            if (_rest is null && filter is not null && await TrySkipAsync(filter, end, cancellationToken).ConfigureAwait(false))
                continue;
            var first = Next;
            if ((_rest?.Entry ?? await _entries.ReadAsync(end, cancellationToken).ConfigureAwait(false)) is not { } entry)
                break;
            journal.Clock?.Observe(entry.LastNumber);
            _rest = null;
            _read.Records += entry.Frame.Next.Value - first.Value;
            return (entry, first);
        }
        return null;
    }

    private async ValueTask ReadEntryAsync(
        JournalEntry entry, JournalOffset first, bool mayCut, List<RecordedEvent> events, CancellationToken cancellationToken)
    {
        if (Shares is not null)
            RecordShare.Read(partition, entry, Shares);
        Entries?.Add(entry);
        // A batch that may have room for only a part of the entry copies its events, so that it does not keep the whole in memory.
        var copies = mayCut && entry.Data.Length + EventWeight.Of(entry.Frame.Count, entry.Data.Length) > _read.Room;
        _read.Stored += copies ? 0 : entry.Data.Length;
        var places = entry.Places();
        for (var i = (int)(first.Value - entry.Frame.First.Value); i < places.Count && _rest is null; i++)
        {
            var (at, offset) = (new Location(entry.Ledger, entry.Entry, places[i]), entry.Frame.First.Plus(i));
            try
            {
                var before = events.Count;
                foreach (var slice in await _records.SlicesAsync(entry, at, offset, cancellationToken).ConfigureAwait(false))
                    Add(copies ? Copy(slice) : slice, events);
                EventRanks.Sort(CollectionsMarshal.AsSpan(events)[before..]);
            }
            catch (DaybookException e) when (e.Code == ErrorCode.Truncated)
            {
                (_lacksEvents, _hasCutCommit) = (true, true);
            }
            if (mayCut && _read.Room <= 0 && i + 1 < places.Count)
                _rest = (entry, offset.Plus(1), _read.Manifest);
        }
    }

    private StreamSlice Copy(StreamSlice slice)
    {
        _read.Stored += slice.Encoded.Length;
        return slice with { Encoded = slice.Encoded.ToArray() };
    }

    private void Add(StreamSlice slice, List<RecordedEvent> events)
    {
        _lacksEvents |= slice.HasExpired;
        if (slice.HasExpired)
            Expired?.Add(slice);
        if (slice.HasExpired && !Placeholder.Is(slice))
            (_expiredStreams ??= []).Add(slice.Stream);
        foreach (var recorded in slice.HasExpired ? [] : slice.Events(partition))
        {
            if (!_withCopies && !TagCopies.IsFirstOfCategory(recorded))
                continue;
            events.Add(recorded);
            _read.Decoded += EventWeight.Of(recorded);
        }
    }

    /// <summary>The limits of a batch, the manifest at its start, and the work that has gone into it.</summary>
    private record struct Progress(int MostRecords, long MostBytes, JournalManifest Manifest)
    {
        public long Records { get; set; }

        public long Stored { get; set; }

        public long Decoded { get; set; }

        public int Skips { get; set; }

        public readonly long Room => MostBytes - Stored - Decoded;

        public readonly bool IsFull => Records >= MostRecords || Room <= 0 || Skips >= MaxSkips;
    }
}
