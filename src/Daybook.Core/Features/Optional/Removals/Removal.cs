using Daybook.Core.Common;
using Daybook.Core.Log;
using Daybook.Jobs;

namespace Daybook.Core.Features;

/// <summary>What an order of some kind removes from one partition. <see cref="RemovalRun"/> has the order of the steps. Each may be
/// repeated, by this instance or by that of a later owner.</summary>
internal abstract class Removal : IRecordEditor, IStaleStates, IDataEditor
{
    /// <summary>The memory of what it keeps from one entry to the next.</summary>
    public virtual long Bytes => 0;

    /// <summary>The partitions with states from which commands can still copy the data. The others are edited after those states are
    /// replaced, or a transaction could store the data again in a partition that has finished.</summary>
    public virtual IEnumerable<PartitionId> Sources => [];

    public abstract RemovalScope Scope { get; }

    /// <summary>False if it changes no record. Then no ledger is rewritten and no owner restarts.</summary>
    public virtual bool EditsRecords => true;

    /// <summary>Runs before any record is edited.</summary>
    public virtual ValueTask BeginAsync(CancellationToken cancellationToken) => default;

    public virtual ValueTask PrepareAsync(JournalEntry entry, CancellationToken cancellationToken) => default;

    public virtual ValueTask PrepareAsync(RunBlock outcomes, CancellationToken cancellationToken) => default;

    /// <summary>Edits the records of the journal, the carried timers, and the outcomes in the command index.</summary>
    /// <inheritdoc/>
    public abstract bool TryEdit(in JournalRecord record, RecordEncoder edited);

    /// <inheritdoc cref="HeadEditor"/>
    public virtual HeadEdit EditHead(ReadOnlySpan<byte> stream) => HeadEdit.Keep;

    public virtual bool Deletes(StreamId stream) => false;

    /// <summary>Whether readers no longer get an event. A tagged one goes with the last of its aggregates.</summary>
    public virtual bool Deletes(RecordedEvent recorded) =>
        Deletes(recorded.Stream) && (recorded.Tags ?? []).All(tag => Deletes(new StreamId(tag)));

    public virtual ValueTask<byte[]?> EditAsync(StreamId stream, byte[] json, CancellationToken cancellationToken) =>
        new(Deletes(stream) ? null : json);

    public virtual ValueTask<RecordedEvent?> EditAsync(RecordedEvent copy, CancellationToken cancellationToken) =>
        new(Deletes(copy) ? null : copy);

    public virtual ValueTask<List<TimerRow>> EditAsync(List<TimerRow> timers, CancellationToken cancellationToken) => new([]);

    public abstract string EditError(StreamId stream, long version, string error);

    public virtual bool IsStale(string stream) => false;

    public virtual ValueTask<StoredSnapshot> RenewAsync(
        string stream, StreamView view, StoredSnapshot snapshot, CancellationToken cancellationToken) => new(snapshot);

    /// <summary>Runs after all ledgers are edited, and before the places are.</summary>
    public virtual ValueTask EndAsync(CancellationToken cancellationToken) => default;
}

/// <summary>Shows that a long rewrite of an index does not hang.</summary>
internal sealed class ReportingEditor(Removal removal, JobProgress progress) : IRecordEditor
{
    public ValueTask PrepareAsync(JournalEntry entry, CancellationToken cancellationToken) =>
        removal.PrepareAsync(entry, cancellationToken);

    public ValueTask PrepareAsync(RunBlock outcomes, CancellationToken cancellationToken)
    {
        progress.Heartbeat();
        return removal.PrepareAsync(outcomes, cancellationToken);
    }

    public bool TryEdit(in JournalRecord record, RecordEncoder edited) => removal.TryEdit(record, edited);

    public HeadEdit EditHead(ReadOnlySpan<byte> stream)
    {
        progress.Heartbeat();
        return removal.EditHead(stream);
    }
}
