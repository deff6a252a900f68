using System.Runtime.CompilerServices;
using Daybook.Core.Common;
using Daybook.Core.Log;
using Daybook.Core.Model;
using Daybook.Scheduling;

namespace Daybook.Core.Operations;

/// <summary>
/// Finds the <see cref="Remains"/> of a tenant's deleted events in one partition, and the pending timers that a truncation has carried. It
/// must see every record of the journal, and keeps the version of each of the tenant's streams in memory.
/// </summary>
/// <param name="scope">The tenant.</param>
/// <param name="stored">The partition, replayed before its journal is read.</param>
/// <param name="index">Its stream index, which knows how late truncated events are dated.</param>
/// <param name="timers">The events of the carried timers, by stream.</param>
internal sealed class TenantRemains(TenantScope scope, StoredPartition stored, OpenHeads index, ILookup<StreamId, RecordedEvent> timers)
{
    private readonly Dictionary<StreamId, (long Version, bool HasGap)> _streams = [];
    private readonly TruncatedTimes _times = new();

    public static async Task<TenantRemains> OpenAsync(
        StoredBook book, StoredJournal journal, TenantScope scope, CancellationToken cancellationToken)
    {
        var stored = await StoredPartition
            .ReplayAsync(book.Ledgers, book.Coordinator, journal.Partition, withCommands: false, cancellationToken).ConfigureAwait(false);
        var timers = await new TimerHistory(journal.Partition, journal.Reader).CarriedAsync(cancellationToken)
            .Where(e => e.Type == EngineEvents.Scheduled && scope.Contains(e.Stream))
            .ToLookupAsync(e => e.Stream, null, cancellationToken).ConfigureAwait(false);
        var latest = journal;
        var index = new OpenHeads(book.Ledgers, () => latest.Reader.Manifest.Heads, HeadMemory.Default(Scheduler.ThreadPool))
        {
            Reload = async token => latest = await book.ReadJournalAsync(journal.Partition, token).ConfigureAwait(false) ?? latest,
            Report = journal.Reader.ReportDamageAsync,
        };
        return new TenantRemains(scope, stored!, index, timers);
    }

    /// <summary>The snapshots of the tenant's streams in an entry.</summary>
    public IEnumerable<RecordedEvent> SnapshotsIn(JournalEntry entry)
    {
        var (found, offset) = (new List<RecordedEvent>(), entry.Frame.First);
        for (var cursor = entry.Records; cursor.MoveNext(); offset = offset.Plus(1))
        {
            var record = cursor.Read();
            if (record.IsSnapshot && RecordDecoder.StreamOf(record.Snapshot.Stream) is var stream && scope.Contains(stream))
                found.Add(Remains.Snapshot(record.Snapshot, stream, new Position(stored.Id, offset),
                    new EventMetadata { CommandId = IdOf(stream, record.Snapshot.Version), Time = default }));
        }
        return found;
    }

    /// <summary>The gaps for events that have expired. They keep the id, time and headers of their command.</summary>
    public IEnumerable<RecordedEvent> GapsOf(StreamSlice expired) => !scope.Contains(expired.Stream) ? [] : Remains.Gaps(
        expired.Stream, expired.FirstVersion - 1, expired.LastVersion, new Position(stored.Id, expired.Offset),
        Placeholder.Is(expired) ? Truncated(expired.Stream, expired.LastVersion, Placeholder.LatestOf(expired)) : expired.Metadata);

    /// <summary>Takes the next event, gap or snapshot of a stream.</summary>
    /// <returns>The lines that it needs: those for truncated events before it, and itself if it is a gap or a snapshot that replaces
    /// events.</returns>
    public async ValueTask<List<RecordedEvent>> AddAsync(RecordedEvent e, CancellationToken cancellationToken)
    {
        var lines = await FillAsync(e.Stream, e.Version.Value - Remains.VersionsOf(e), e.Position, cancellationToken).ConfigureAwait(false);
        var (version, hasGap) = _streams.GetValueOrDefault(e.Stream);
        _streams[e.Stream] = (Math.Max(version, e.Version.Value), hasGap |= e.Type == Remains.GapType);
        if (hasGap && Remains.Are(e))
            lines.Add(e);
        return lines;
    }

    /// <summary>The lines for the streams of which the journal has no record left.</summary>
    public async IAsyncEnumerable<RecordedEvent> RestAsync(Position end, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        await foreach (var (name, head) in stored.StreamsAsync("", cancellationToken).ConfigureAwait(false))
        {
            if (new StreamId(name) is var stream && !scope.Contains(stream))
                continue;
            foreach (var line in await FillAsync(stream, head.Version, end, cancellationToken).ConfigureAwait(false))
                yield return line;
        }
    }

    private static CommandId IdOf(StreamId stream, long version) =>
        CommandId.From("daybook.export", FormattableString.Invariant($"{stream} {version}"));

    /// <summary>The metadata of a <see cref="Placeholder"/>, with an id that no other one has.</summary>
    private static EventMetadata Truncated(StreamId stream, long version, long? latest)
    {
        var (unique, dated) = (IdOf(stream, version).Value.ToByteArray(), Placeholder.HeaderOf(latest).CommandId.Value.ToByteArray());
        return new() { CommandId = new CommandId(new Guid([.. unique[..8], .. dated[8..]])), Time = default };
    }

    /// <summary>The lines for the versions of a stream, up to one, that the journal has not shown.</summary>
    private async ValueTask<List<RecordedEvent>> FillAsync(StreamId stream, long last, Position at, CancellationToken cancellationToken)
    {
        var (lines, version) = (new List<RecordedEvent>(), _streams.GetValueOrDefault(stream).Version);
        if (version >= last)
            return lines;
        _times.Clear();
        await _times.LoadAsync(index, [(stream.Value, last)], cancellationToken).ConfigureAwait(false);
        var latest = _times.UpTo(stream.Value, last);
        foreach (var timer in timers[stream].Where(e => e.Version.Value > version && e.Version.Value <= last).OrderBy(e => e.Version.Value))
        {
            var before = timer.Version.Value - 1;
            lines.AddRange([.. Remains.Gaps(stream, version, before, at, Truncated(stream, before, latest)), timer]);
            version = timer.Version.Value;
        }
        lines.AddRange(Remains.Gaps(stream, version, last, at, Truncated(stream, last, latest)));
        _streams[stream] = (last, HasGap: true);
        return lines;
    }
}
