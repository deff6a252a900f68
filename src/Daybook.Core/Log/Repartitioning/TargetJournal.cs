using Daybook.Core.Common;
using Daybook.Ledgers;

namespace Daybook.Core.Log;

/// <summary>
/// The journal of a new partition while records are placed in it. It has the bytes that an owner would have written, and knows what an
/// owner would: where each stream ends, and the last commands.
/// </summary>
/// <param name="ledgers">Where its ledgers go.</param>
/// <param name="identity">Which journal of which book.</param>
/// <param name="epoch">The epoch of its entries.</param>
/// <param name="options">The options of the new book.</param>
/// <param name="memory">Bounds the runs of its heads, and has the scheduler.</param>
internal sealed class TargetJournal(
    ILedgerStore ledgers, JournalIdentity identity, Epoch epoch, DaybookOptions options, HeadMemory memory)
    : IAsyncDisposable
{
    private const int EntryBytes = 128 * 1024;

    private readonly List<JournalLedger> _ledgers = [];
    private readonly Queue<Page> _full = [];
    private readonly Queue<Task> _writing = [];
    private readonly TargetRuns _index = new(ledgers, identity.Origin(LedgerPurpose.Commands, epoch), memory.Scheduler);
    private readonly HeadIndexer _heads = new(new TargetHeads(ledgers, identity.Origin(LedgerPurpose.Heads, epoch)), memory);
    private RecoveryPoint? _recoveryPoint;
    private ILedgerWriter? _writer;
    private Page _open = null!;
    private long _bytes;

    public PartitionId Partition => identity.Partition;

    /// <summary>What its owner will remember. Commands are only added to it.</summary>
    public PartitionState State { get; } =
        PartitionState.ToFill(options.CommandWindow, MemoryShares.Of(options).For(options.Partitions).DirtyHeads);

    /// <summary>The number of the next records.</summary>
    public SequenceNumber Number { get; set; } = SequenceNumber.First;

    /// <summary>Names its ledgers.</summary>
    public JournalManifest Manifest => new()
    {
        Epoch = epoch, Ledgers = [.. _ledgers], States = HasGaps ? Next : default, RecoveryPoint = _recoveryPoint, Commands = _index.Index,
        Heads = _heads.Open.Current.Index, Level = identity.Level, Ceiling = new(Number.Era, long.MaxValue),
    };

    /// <summary>The offset of the next record.</summary>
    public JournalOffset Next => _open.Entry.Next;

    /// <summary>Whether events have expired or been truncated, so that only snapshots have their effect.</summary>
    public bool HasGaps { get; private set; }

    /// <summary>Starts its first or next ledger. All earlier records must have been written.</summary>
    public async ValueTask BeginLedgerAsync(CancellationToken cancellationToken)
    {
        var (before, next) = (_writer, _writer is null ? default : Next);
        _writer = await ledgers.CreateAsync(identity.Link(epoch, next, before?.Id).ToBytes(), cancellationToken).ConfigureAwait(false);
        _ledgers.Add(new JournalLedger(_writer.Id, next));
        if (before is not null)
            await CloseAsync(before, cancellationToken).ConfigureAwait(false);
        (_open, _bytes) = (new Page(_writer.Id, 0, next), 0);
    }

    /// <summary>Begins a record. <see cref="Complete"/> ends it.</summary>
    /// <param name="kind">Its kind.</param>
    /// <param name="features">The features of the entry that its parts come from.</param>
    /// <returns>Its location, and the encoder for its body.</returns>
    public (Location At, RecordEncoder Encoder) Begin(RecordKind kind, EntryFeatures features)
    {
        if (_open.Entry.Encoder.Length > EntryBytes)
            TurnPage();
        _open.Entry.Encoder.Require(features);
        State.NoteFeatures(features);
        if (_open.Runs is [] || _open.Runs[^1].Number != Number)
            _open.Runs.Add(new NumberRun(_open.Entry.Count, Number));
        return (_open.Entry.Begin(kind), _open.Entry.Encoder);
    }

    public void Complete() => _open.Entry.Complete();

    /// <summary>Copies a record that points to no other.</summary>
    public Location Copy(RecordKind kind, ReadOnlySpan<byte> body, EntryFeatures features)
    {
        var (at, encoder) = Begin(kind, features);
        encoder.WriteRaw(body);
        Complete();
        return at;
    }

    /// <summary>Notes the command of the record that was completed last.</summary>
    /// <param name="command">The command.</param>
    /// <param name="at">The record.</param>
    /// <param name="isIndexed">Whether it is remembered after it has left the window.</param>
    public void Remember(RecordedCommand command, Location at, bool isIndexed)
    {
        State.Commands.Add(command.Id, at);
        if (isIndexed)
            _index.Add(command, Next.Plus(-1));
    }

    /// <summary>Writes a group of events into the record that was begun, as the next of its stream.</summary>
    public void WriteGroup(StreamHead head, int count, ReadOnlySpan<byte> events, bool hasExpired)
    {
        var encoder = _open.Entry.Encoder;
        var place = EventGroup.Begin(encoder, head.Name, head.Version + 1, count, head.Last);
        if (hasExpired)
        {
            _open.Gaps.Add((encoder.Length, events.Length));
            HasGaps = true;
        }
        encoder.WriteRaw(events);
        EventGroup.End(encoder, place);
    }

    /// <summary>Commits a prepared record.</summary>
    /// <returns>The location of the record that makes its events visible.</returns>
    public Location Resolve(TransactionId transaction, Location prepared)
    {
        var (at, encoder) = Begin(RecordKind.Resolved, EntryFeatures.None);
        RecordBodies.WriteResolved(encoder, transaction, committed: true, prepared);
        Complete();
        return at;
    }

    /// <summary>Notes that a transaction which was decided here has ended in all partitions.</summary>
    public void Forget(TransactionId transaction)
    {
        RecordBodies.WriteEnd(Begin(RecordKind.End, EntryFeatures.None).Encoder, transaction);
        Complete();
    }

    /// <summary>Writes the full entries, and rolls the ledger when it is large enough.</summary>
    public async ValueTask WriteAsync(CancellationToken cancellationToken)
    {
        while (_full.TryDequeue(out var page))
        {
            _bytes += page.Entry.Bytes.Length;
            _writing.Enqueue(AppendAsync(page));
            if (_writing.Count > 8)
                await _writing.Dequeue().WaitAsync(cancellationToken).ConfigureAwait(false);
        }
        if (_index.IsFull)
            await IndexAsync(cancellationToken).ConfigureAwait(false);
        if (_bytes < options.LedgerBytes)
            return;
        await FlushAsync(cancellationToken).ConfigureAwait(false);
        await BeginLedgerAsync(cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Makes room in the table if it is full, and looks up the streams that the next records need.</summary>
    public async ValueTask ResolveAsync(IEnumerable<string> streams, CancellationToken cancellationToken)
    {
        if (State.Streams.Changes.IsDue)
            await _heads.SpillAsync(State.Streams, Next, cancellationToken).ConfigureAwait(false);
        await _heads.Open.ResolveAsync(State.Streams, streams, cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Saves the first owner from replaying the whole journal.</summary>
    public async ValueTask TakeRecoveryPointAsync(CancellationToken cancellationToken)
    {
        await FlushAsync(cancellationToken).ConfigureAwait(false);
        await IndexAsync(cancellationToken).ConfigureAwait(false);
        var writer = await ledgers.CreateAsync(identity.Origin(LedgerPurpose.RecoveryPoint, epoch).ToBytes(),
            cancellationToken).ConfigureAwait(false);
        await using var closing = writer.ConfigureAwait(false);
        using var capture = new RecoveryPointCapture(State, Next, writer.Id);
        _recoveryPoint = await capture.WriteAsync(writer, epoch, () => _heads.SpillAsync(State.Streams, Next, cancellationToken))
            .ConfigureAwait(false);
    }

    /// <summary>Writes the rest, and ends the last ledger.</summary>
    public async ValueTask EndAsync(CancellationToken cancellationToken)
    {
        await FlushAsync(cancellationToken).ConfigureAwait(false);
        await IndexAsync(cancellationToken).ConfigureAwait(false);
        await CloseAsync(_writer!, cancellationToken).ConfigureAwait(false);
    }

    public async ValueTask DisposeAsync()
    {
        await Task.WhenAll(_writing).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        _index.Dispose();
        _heads.Dispose();
        foreach (var page in _full.Append(_open))
            page?.Entry.Dispose();
        if (_writer is not null)
            await _writer.DisposeAsync().ConfigureAwait(false);
    }

    private static async ValueTask CloseAsync(ILedgerWriter writer, CancellationToken cancellationToken)
    {
        await writer.CloseAsync(cancellationToken).ConfigureAwait(false);
        await writer.DisposeAsync().ConfigureAwait(false);
    }

    /// <summary>A journal whose window has all its commands needs no run.</summary>
    private ValueTask IndexAsync(CancellationToken cancellationToken) =>
        State.Commands.Added >= State.Commands.Capacity ? _index.WriteAsync(Next, cancellationToken) : default;

    private async ValueTask FlushAsync(CancellationToken cancellationToken)
    {
        if (_open.Entry.Count > 0)
            TurnPage();
        while (_full.TryDequeue(out var page))
            _writing.Enqueue(AppendAsync(page));
        while (_writing.TryDequeue(out var writing))
            await writing.WaitAsync(cancellationToken).ConfigureAwait(false);
    }

    private void TurnPage()
    {
        var entry = _open.Entry;
        entry.Number(epoch, [.. _open.Runs]);
        _full.Enqueue(_open);
        _open = new Page(entry.Ledger, entry.Entry + 1, entry.Next);
    }

    private async Task AppendAsync(Page page)
    {
        using var entry = page.Entry;
        await _writer!.AppendAsync(page.Bytes(epoch)).ConfigureAwait(false);
    }

    /// <summary>An entry, and where events are missing in it.</summary>
    private sealed class Page(LedgerId ledger, uint entry, JournalOffset first)
    {
        public EntryBuilder Entry { get; } = new(ledger, entry, first, new RecordEncoder(EntryBytes));

        public List<(int Start, int Length)> Gaps { get; } = [];

        public List<NumberRun> Runs { get; } = [];

        public ReadOnlyMemory<byte> Bytes(Epoch epoch) => Gaps.Count == 0
            ? Entry.Bytes
            : SparseEntry.Write(new JournalEntry(Entry.Ledger, Entry.Entry, new EntryFrame(epoch, Entry.First, Entry.Count), Entry.Bytes),
                Gaps);
    }
}
