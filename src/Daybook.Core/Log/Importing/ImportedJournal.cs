using Daybook.Core.Common;
using Daybook.Core.Model;

namespace Daybook.Core.Log;

/// <summary>A journal that a <see cref="JournalImport"/> has taken over. Records wait in its open entry until that is sent.</summary>
internal sealed class ImportedJournal(PartitionId partition, Journal journal, PartitionState state, HeadIndexer heads, SequenceClock clock)
    : IAsyncDisposable
{
    /// <summary>An open entry of this size takes no more records.</summary>
    private const int EntryBytes = 32 * 1024;

    /// <summary>Where events are missing in the open entry.</summary>
    private readonly List<(int Start, int Length)> _gaps = [];
    private readonly List<NumberRun> _runs = [];
    private bool _hasRemains;
    private EntryBuilder _entry = new(journal.Ledger, 0, journal.RecoveredNext, new RecordEncoder());

    public PartitionId Partition => partition;

    public Epoch Epoch => journal.Epoch;

    /// <summary>What the takeover found. Only the streams are kept up to date.</summary>
    public PartitionState State => state;

    public bool IsFull => _entry.Encoder.Length + (_runs.Count * EntryNumbers.RunBytes) >= EntryBytes;

    /// <summary>The bytes that were sent to its present ledger.</summary>
    public long LedgerBytes { get; private set; }

    /// <summary>The largest record that fits into an entry. The margin covers the small records that may precede it.</summary>
    private int MaxRecordBytes => journal.MaxEntryBytes - (2 * EntryBytes);

    /// <summary>Makes the next owner number above the whole era of the import.</summary>
    public async ValueTask ReserveAsync(CancellationToken cancellationToken) => await journal
        .ChangeAsync((manifest, _) => new(manifest with { Ceiling = new(clock.Now.Era, long.MaxValue) }), cancellationToken)
        .ConfigureAwait(false);

    /// <summary>Looks up the streams of a command. Call it before the command is recorded.</summary>
    public ValueTask ResolveAsync(IEnumerable<StreamId> streams, CancellationToken cancellationToken) =>
        heads.Open.ResolveAsync(state.Streams, streams.Select(stream => stream.Value), cancellationToken);

    /// <summary>Moves the heads into the index. All records must be durable.</summary>
    public async ValueTask SpillAsync(CancellationToken cancellationToken) =>
        await heads.SpillAsync(state.Streams, _entry.Next, cancellationToken).ConfigureAwait(false);

    /// <summary>Records a command whose events are all here.</summary>
    public void Accept(ImportedBranch branch) => Advance(branch, Write(RecordKind.Events, encoder => WriteCommand(encoder, branch)));

    /// <summary>Records one of the <see cref="Remains"/> of deleted events, unless the stream is past it.</summary>
    /// <exception cref="DaybookException"><see cref="ErrorCode.VersionMismatch"/>: it does not continue its stream.</exception>
    public void Restore(ImportedBranch branch, RecordedEvent remains)
    {
        var (head, last, count) = (state.Streams.GetOrAdd(remains.Stream.Value), remains.Version.Value, Remains.VersionsOf(remains));
        _hasRemains = true;
        if (count > 0 ? head.Version >= last : head.SnapshotVersion > last)
            return;
        if (count > 0 ? head.Version != last - count : head.Version < last)
            throw ImportedBranch.Misplaced(last - count + 1, head);
        if (count > 0)
            Advance(branch, Write(RecordKind.Events, encoder => WriteGap(encoder, branch, head, count)));
        else
            head.NoteSnapshot(last, Write(RecordKind.Snapshot, encoder => WriteSnapshot(encoder, remains)));
    }

    /// <summary>Records only the id of a command, so that a retry which is sent to this partition does not run it again.</summary>
    public void Remember(ImportedBranch branch) =>
        Write(RecordKind.Events, encoder => EventsRecord.Write(encoder, branch.Header, branch.Version, groups: 0));

    public PreparedTransaction Prepare(TransactionId id, ImportedBranch branch)
    {
        var at = Write(RecordKind.Prepared, encoder =>
        {
            RecordBodies.WritePrepared(encoder, id, branch.Header with { Fingerprint = 0 }, branch.Streams.Count);
            branch.WriteGroups(encoder, state.Streams);
        });
        return new(id, at, [.. branch.Streams.Select(events => StreamWrite.Recorded(events[0].Stream, events[^1].Version.Value))])
        {
            Time = branch.Header.Options.OriginalTime?.UtcTicks ?? 0,
        };
    }

    public void Decide(TransactionId id, PartitionId[] participants, ImportedBranch branch) =>
        Advance(branch, Write(RecordKind.Decision, encoder =>
        {
            RecordBodies.BeginDecision(encoder, id, participants);
            WriteCommand(encoder, branch);
        }));

    public void Resolve(PreparedTransaction prepared, bool isCommitted)
    {
        var heads = Array.ConvertAll(isCommitted ? prepared.Writes : [], write => state.Streams.GetOrAdd(write.Stream.Value));
        var at = Write(RecordKind.Resolved, encoder =>
        {
            RecordBodies.WriteResolved(encoder, prepared.Id, isCommitted, prepared.At);
            foreach (var head in prepared.IsFollower ? heads : [])
                RecordBodies.WritePrevious(encoder, head.Last);
        });
        foreach (var (index, head) in heads.Index())
            head.Advance(prepared.Writes[index].LastVersion, at, prepared.Time);
    }

    public void End(TransactionId id) => Write(RecordKind.End, encoder => RecordBodies.WriteEnd(encoder, id));

    /// <summary>Appends the open entry.</summary>
    /// <returns>The append and its size; null if the entry was empty.</returns>
    public (Task Durable, int Bytes)? Send()
    {
        if (_entry.Count == 0)
            return null;
        using var sent = _entry;
        sent.SealRecords(journal.Epoch);
        if (_runs.Count > 0)
            sent.Number(journal.Epoch, [.. _runs]);
        _runs.Clear();
        var bytes = _gaps.Count == 0 ? sent.Bytes.ToArray()
            : SparseEntry.Write(new JournalEntry(sent.Ledger, sent.Entry, new(journal.Epoch, sent.First, sent.Count), sent.Bytes), _gaps);
        _gaps.Clear();
        _entry = new EntryBuilder(sent.Ledger, sent.Entry + 1, sent.Next, new RecordEncoder());
        LedgerBytes += bytes.Length;
        return (journal.AppendAsync(bytes), bytes.Length);
    }

    /// <summary>Continues in a new ledger. All records must be durable.</summary>
    public async ValueTask RollAsync(CancellationToken cancellationToken)
    {
        await journal.RollAsync(_entry.Next, cancellationToken).ConfigureAwait(false);
        _entry.Begin(journal.Ledger, 0, _entry.Next);
        LedgerBytes = 0;
    }

    /// <summary>All records must be durable. No cut of the journal may end before the snapshots that replace deleted events.</summary>
    public async ValueTask CloseAsync(CancellationToken cancellationToken)
    {
        if (_hasRemains)
            await journal.ChangeAsync((manifest, _) => new(manifest with { States = _entry.Next }), cancellationToken)
                .ConfigureAwait(false);
        await journal.CloseAsync(cancellationToken).ConfigureAwait(false);
    }

    public ValueTask DisposeAsync()
    {
        _entry.Dispose();
        heads.Dispose();
        return journal.DisposeAsync();
    }

    private static void WriteSnapshot(RecordEncoder encoder, RecordedEvent remains)
    {
        var (fingerprint, bytes) = Remains.SnapshotIn(remains);
        var place = SnapshotRecord.Begin(encoder, remains.Stream.Value, remains.Version.Value, fingerprint);
        encoder.WriteRaw(bytes);
        SnapshotRecord.End(encoder, place);
    }

    private void WriteGap(RecordEncoder encoder, ImportedBranch branch, StreamHead head, int count)
    {
        EventsRecord.Write(encoder, branch.Header, branch.Version, groups: 1);
        var place = EventGroup.Begin(encoder, head.Name, head.Version + 1, count, head.Last);
        _gaps.Add((encoder.Length, count * StoredEvent.LeastBytes));
        encoder.WriteRaw(new byte[count * StoredEvent.LeastBytes]);
        EventGroup.End(encoder, place);
    }

    private void WriteCommand(RecordEncoder encoder, ImportedBranch branch)
    {
        EventsRecord.Write(encoder, branch.Header, branch.Version, branch.Streams.Count);
        branch.WriteGroups(encoder, state.Streams);
    }

    private void Advance(ImportedBranch branch, Location at)
    {
        var time = branch.Header.Options.OriginalTime?.UtcTicks ?? 0;
        foreach (var events in branch.Streams)
            state.Streams.GetOrAdd(events[0].Stream.Value).Advance(events[^1].Version.Value, at, time);
    }

    private Location Write(RecordKind kind, Action<RecordEncoder> body)
    {
        var at = _entry.Begin(kind);
        body(_entry.Encoder);
        if (_entry.RecordBytes > MaxRecordBytes)
            throw new DaybookException(ErrorCode.TooLarge,
                $"The command has {_entry.RecordBytes} bytes of events in partition {partition}, but this store takes at most " +
                $"{MaxRecordBytes}. Import into another kind of store or into more partitions, or use 'daybook backup' and 'restore'.");
        if (clock.Next() is { IsStored: true } number)
            _runs.Add(new NumberRun(_entry.Count, number));
        _entry.Complete();
        return at;
    }
}
