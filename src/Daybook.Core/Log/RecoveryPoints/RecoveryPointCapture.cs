using System.Runtime.InteropServices;
using Daybook.Core.Common;
using Daybook.Ledgers;

namespace Daybook.Core.Log;

/// <summary>
/// Writes down what an owner knows, an entry at a time, while the partition goes on. First come the commands up to <see cref="Offset"/>,
/// less those that newer ones have pushed out meanwhile; then, as they are by then, the transactions, and last the streams, which show what
/// the transactions did. Replaying from the offset makes up for the rest, because a record applied twice changes nothing (invariant J6).
/// From level 0.3.0 on, a flush of the heads takes the place of the streams.
/// </summary>
internal sealed class RecoveryPointCapture : IDisposable
{
    public const int StreamsPerSlice = 1000;

    private const int CommandsPerRecord = 2000;

    /// <summary>Larger arrays would live on the large object heap, whose collections stop the program for long.</summary>
    private const int EntryBytes = 64 * 1024;

    private readonly Queue<EntryBuilder> _full = [];
    private readonly List<KeyValuePair<Guid, Location>> _commands = [];
    private readonly PartitionState _state;
    private readonly LedgerId _ledger;
    private readonly long _lastCommand;
    private readonly int _places;
    private readonly bool _hasHeads;
    private EntryBuilder _open;
    private long _command;
    private int _place;
    private int _streams;
    private uint _entry;
    private bool _isOver;

    /// <param name="state">The owner's state, with all records before <paramref name="offset"/> applied.</param>
    /// <param name="offset">Where a replay has to begin.</param>
    /// <param name="ledger">The ledger it goes to.</param>
    public RecoveryPointCapture(PartitionState state, JournalOffset offset, LedgerId ledger)
    {
        (_state, Offset, _ledger) = (state, offset, ledger);
        (_lastCommand, _hasHeads) = (state.Commands.Added, !state.Streams.IsTracked);
        _places = _hasHeads ? state.Streams.Places : 0;
        _command = _lastCommand - state.Commands.Count;
        _open = NewEntry();
    }

    public JournalOffset Offset { get; }

    /// <summary>Whether the level was raised while it took the streams, some of which may have left the table since.</summary>
    public bool IsOutdated => _hasHeads && _state.Streams.IsTracked;

    /// <summary>Gives out the next entry, sealed, for the caller to write and dispose; null when everything has been taken.</summary>
    /// <param name="streams">The most streams in this slice.</param>
    /// <param name="epoch">The owner's epoch.</param>
    public EntryBuilder? Next(int streams, Epoch epoch)
    {
        if (_full.Count == 0 && !_isOver)
        {
            if (_command < _lastCommand)
                WriteCommands();
            if (_command == _lastCommand)
                WriteRest(streams);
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
        var point = new RecoveryPoint(_ledger, Offset) { Heads = _hasHeads ? null : await flush().ConfigureAwait(false) };
        if (point.Heads is { } heads)
        {
            WriteEnd(heads);
            _open.Seal(epoch);
            await writer.AppendAsync(_open.Bytes.ToArray()).ConfigureAwait(false);
        }
        await writer.CloseAsync().ConfigureAwait(false);
        return point;
    }

    /// <summary>Writes all entries and closes the ledger; for a state that does not change meanwhile.</summary>
    /// <inheritdoc cref="EndAsync"/>
    public async ValueTask<RecoveryPoint> WriteAsync(ILedgerWriter writer, Epoch epoch, Func<ValueTask<JournalOffset>> flush)
    {
        while (Next(StreamsPerSlice, epoch) is { } entry)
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
        _open.Begin(_hasHeads ? RecordKind.RecoveryCommands : RecordKind.RecoveryPackedCommands);
        if (_hasHeads)
            WriteUnpackedCommands();
        else
            PackedCommands.Write(_open.Encoder, CollectionsMarshal.AsSpan(_commands));
        _open.Complete();
        _command = before;
    }

    private void WriteUnpackedCommands()
    {
        _open.Encoder.WriteVarint(_commands.Count);
        foreach (var (id, at) in _commands)
        {
            _open.Encoder.WriteGuid(id);
            _open.Encoder.WriteLocation(at);
        }
    }

    private void WriteRest(int streams)
    {
        if (_place == 0)
            WriteTransactions();
        _isOver = _place == _places;
        if (!_isOver)
            WriteStreams(streams);
        else if (_hasHeads)
            WriteEnd(null);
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
            var hasTime = !_hasHeads && prepared.Time != 0;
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

    private void WriteStreams(int most)
    {
        var slice = _state.Streams.Slice(_place, Math.Min(most, _places - _place));
        _place += slice.Length;
        _open.Begin(RecordKind.RecoveryStreams);
        foreach (var head in slice)
        {
            if (head is not { Version: > 0 })
                continue;
            _open.Encoder.WriteText(head.Name);
            _open.Encoder.WriteVarint(head.Version);
            _open.Encoder.WriteLocation(head.Last);
            _open.Encoder.WriteVarint(head.SnapshotVersion);
            _open.Encoder.WriteLocation(head.Snapshot);
            _streams++;
        }
        _open.Complete();
    }

    private void WriteEnd(JournalOffset? heads)
    {
        _open.Begin(RecordKind.RecoveryEnd);
        _open.Encoder.WriteVarint(_streams);
        if (heads is { } end)
            _open.Encoder.WriteVarint(end.Value);
        _open.Complete();
    }
}
