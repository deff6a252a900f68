using System.Runtime.InteropServices;
using Daybook.Core.Common;
using Daybook.Ledgers;

namespace Daybook.Core.Log;

/// <summary>
/// Writes down what an owner knows, an entry at a time, while the partition goes on. First come the commands up to <see cref="Offset"/>,
/// less those that newer ones have pushed out meanwhile; then the transactions, as they are by then; and last a flush of the heads, which
/// show what the transactions did. Replaying from the offset makes up for the rest, because a record applied twice changes nothing
/// (invariant J6).
/// </summary>
internal sealed class RecoveryPointCapture : IDisposable
{
    private const int CommandsPerRecord = 2000;

    /// <summary>Larger arrays would live on the large object heap, whose collections stop the program for long.</summary>
    private const int EntryBytes = 64 * 1024;

    private readonly Queue<EntryBuilder> _full = [];
    private readonly List<KeyValuePair<Guid, Location>> _commands = [];
    private readonly PartitionState _state;
    private readonly LedgerId _ledger;
    private readonly long _lastCommand;
    private EntryBuilder _open;
    private long _command;
    private uint _entry;
    private bool _isOver;

    /// <param name="state">The owner's state, with all records before <paramref name="offset"/> applied.</param>
    /// <param name="offset">Where a replay has to begin.</param>
    /// <param name="ledger">The ledger it goes to.</param>
    public RecoveryPointCapture(PartitionState state, JournalOffset offset, LedgerId ledger)
    {
        (_state, Offset, _ledger) = (state, offset, ledger);
        _lastCommand = state.Commands.Added;
        _command = _lastCommand - state.Commands.Count;
        _open = NewEntry();
    }

    public JournalOffset Offset { get; }

    /// <summary>Gives out the next entry, sealed, for the caller to write and dispose; null when everything has been taken.</summary>
    public EntryBuilder? Next(Epoch epoch)
    {
        if (_full.Count == 0 && !_isOver)
        {
            if (_command < _lastCommand)
                WriteCommands();
            _isOver = _command == _lastCommand;
            if (_isOver)
                WriteTransactions();
            if (_open.Count > 0) // readers take an entry without records for damage
                TurnPage();
        }
        if (!_full.TryDequeue(out var entry))
            return null;
        entry.Encoder.Require(_state.RecoveryFeatures);
        entry.Seal(epoch);
        return entry;
    }

    /// <summary>Closes the ledger once all entries are written.</summary>
    /// <param name="writer">The ledger.</param>
    /// <param name="epoch">The owner's epoch.</param>
    /// <param name="flush">Stores all dirty heads, and returns the <see cref="HeadIndex.End"/>.</param>
    public async ValueTask<RecoveryPoint> EndAsync(ILedgerWriter writer, Epoch epoch, Func<ValueTask<JournalOffset>> flush)
    {
        var heads = await flush().ConfigureAwait(false);
        _open.Begin(RecordKind.RecoveryEnd);
        _open.Encoder.WriteVarint(0); // the number of streams, which only recovery points below level 0.3.0 have
        _open.Encoder.WriteVarint(heads.Value);
        _open.Complete();
        _open.Seal(epoch);
        await writer.AppendAsync(_open.Bytes.ToArray()).ConfigureAwait(false);
        await writer.CloseAsync().ConfigureAwait(false);
        return new RecoveryPoint(_ledger, Offset) { Heads = heads };
    }

    /// <summary>Writes all entries and closes the ledger; for a state that does not change meanwhile.</summary>
    /// <inheritdoc cref="EndAsync"/>
    public async ValueTask<RecoveryPoint> WriteAsync(ILedgerWriter writer, Epoch epoch, Func<ValueTask<JournalOffset>> flush)
    {
        while (Next(epoch) is { } entry)
        {
            await writer.AppendAsync(entry.Bytes).ConfigureAwait(false);
            entry.Dispose();
        }
        return await EndAsync(writer, epoch, flush).ConfigureAwait(false);
    }

    public void Dispose()
    {
        _open.Dispose();
        foreach (var entry in _full)
            entry.Dispose();
    }

    private EntryBuilder NewEntry() => new(_ledger, _entry++, Offset, new RecordEncoder(EntryBytes));

    /// <summary>Ends the open entry and begins another.</summary>
    private void TurnPage()
    {
        _full.Enqueue(_open);
        _open = NewEntry();
    }

    private void TurnPageIfFull()
    {
        if (_open.Encoder.Length > EntryBytes)
            TurnPage();
    }

    private void WriteCommands()
    {
        var before = Math.Min(_command + CommandsPerRecord, _lastCommand);
        _commands.Clear();
        _commands.AddRange(_state.Commands.InOrder(_command, before));
        _open.Begin(RecordKind.RecoveryPackedCommands);
        PackedCommands.Write(_open.Encoder, CollectionsMarshal.AsSpan(_commands));
        _open.Complete();
        _command = before;
    }

    private void WriteTransactions()
    {
        foreach (var prepared in _state.Prepared.Values)
        {
            _open.Begin(RecordKind.RecoveryPrepared);
            _open.Encoder.WriteTransaction(prepared.Id);
            _open.Encoder.WriteLocation(prepared.At);
            _open.Encoder.WriteVarint(prepared.Writes.Length);
            foreach (var write in prepared.Writes)
            {
                _open.Encoder.WriteText(write.Stream.Value);
                _open.Encoder.WriteVarint(write.LastVersion);
            }
            var hasTime = prepared.Time != 0;
            if (prepared.IsFollower)
                _open.Encoder.Require(EntryFeatures.Batches);
            if (prepared.IsFollower || hasTime)
                _open.Encoder.WriteByte(prepared.IsFollower ? (byte)1 : (byte)0);
            if (hasTime)
                _open.Encoder.WriteInt64(prepared.Time);
            _open.Complete();
            TurnPageIfFull();
        }
        foreach (var (id, participants) in _state.Decided)
        {
            _open.Begin(RecordKind.RecoveryDecided);
            RecordBodies.BeginDecision(_open.Encoder, id, participants);
            _open.Complete();
            TurnPageIfFull();
        }
    }
}
