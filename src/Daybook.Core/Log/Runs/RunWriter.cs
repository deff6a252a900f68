using System.Runtime.ExceptionServices;
using Daybook.Core.Common;
using Daybook.Jobs;
using Daybook.Ledgers;
using Daybook.Scheduling;

namespace Daybook.Core.Log;

/// <summary>Writes a run from items that arrive in the order of their hashes, or for a <see cref="KeyedRunWriter"/>. Only the filter is
/// held in memory.</summary>
internal sealed class RunWriter : IDisposable
{
    private const int BucketBytes = 4096;

    /// <summary>An entry of this size takes no more items. It stays off the large object heap.</summary>
    private const int FullBytes = 32 * 1024;

    private const int EntriesInFlight = 256;
    private const int OverflowAt = EntryFrame.HeaderBytes + sizeof(int) + 1;

    private readonly Queue<Task<Exception?>> _writing = [];
    private readonly ILedgerWriter _ledger;
    private readonly Epoch _epoch;
    private readonly Scheduler _scheduler;
    private readonly int _buckets;
    private EntryBuilder _open;
    private long _permanent;
    private long _bytes;

    /// <param name="ledger">A new ledger.</param>
    /// <param name="epoch">The epoch of its entries.</param>
    /// <param name="size">What the run is laid out for. A wrong estimate only makes lookups slower.</param>
    /// <param name="scheduler">Lets other work run in between.</param>
    public RunWriter(ILedgerWriter ledger, Epoch epoch, RunSize size, Scheduler scheduler)
    {
        (_ledger, _epoch, _scheduler) = (ledger, epoch, scheduler);
        _buckets = (int)Math.Max(1, Math.Min(size.Bytes / BucketBytes, size.Count));
        Filter = RunFilter.BytesFor(size.Count, size.SmallRun) is var bytes and > 0 ? new RunFilter(bytes) : null;
        _open = NewEntry(0, size.First);
        BeginItems();
    }

    public RunFilter? Filter { get; }

    public long Count { get; private set; }

    /// <summary>True when <see cref="DrainAsync"/> should be awaited before more is added.</summary>
    public bool IsBusy => _writing.Count >= EntriesInFlight;

    /// <summary>The number of the open entry.</summary>
    public int NextEntry => (int)_open.Entry;

    public void Add(in RunItem item)
    {
        for (var bucket = RunLayout.RangeOf(item.Hash, _buckets); _open.Entry < bucket;)
            TurnPage(overflows: false);
        if (_open.Encoder.Length >= FullBytes)
            TurnPage(overflows: true);
        var before = _open.Encoder.Length;
        RunBlock.Write(_open.Encoder, item, _open.First);
        Note(item.Hash, _open.Encoder.Length - before);
        _permanent += item.IsPermanent ? 1 : 0;
    }

    /// <summary>Gives the open entry all its items, for a writer with its own layout.</summary>
    public void Fill(ReadOnlySpan<byte> items)
    {
        _open.Encoder.Rewind(OverflowAt);
        BlockCompression.Write(_open.Encoder, items);
    }

    /// <summary>Accounts for an item that is passed to <see cref="Fill"/>. One without a hash adds only its bytes.</summary>
    public void Note(ulong? hash, int bytes)
    {
        _bytes += bytes;
        if (hash is not { } filtered)
            return;
        Filter?.Add(filtered);
        Count++;
    }

    /// <summary>Waits for half of the entries in flight, and lets other work run.</summary>
    public async ValueTask DrainAsync(CancellationToken cancellationToken)
    {
        await WaitAsync(EntriesInFlight / 2, cancellationToken).ConfigureAwait(false);
        await _scheduler.YieldAsync().ConfigureAwait(false);
        cancellationToken.ThrowIfCancellationRequested();
    }

    /// <summary>Ends the items and writes the filter.</summary>
    public async ValueTask<RunLayout> EndItemsAsync(CancellationToken cancellationToken)
    {
        while (_open.Entry < _buckets - 1)
            TurnPage(overflows: false);
        Append();
        var layout = new RunLayout(_ledger.Id, Count, _permanent, _bytes, _buckets, (int)_open.Entry, Filter?.Bytes.Length ?? 0);
        for (var at = 0; at < layout.Filter; at += FullBytes)
        {
            Append(RecordKind.RunFilter, Filter!.Bytes.Slice(at, Math.Min(FullBytes, layout.Filter - at)));
            if (IsBusy)
                await DrainAsync(cancellationToken).ConfigureAwait(false);
        }
        return layout;
    }

    /// <summary>Writes the last entry and closes the ledger.</summary>
    /// <param name="summary">Describes the run, for a reader that has lost the manifest.</param>
    /// <param name="cancellationToken">Stops waiting.</param>
    public async ValueTask CloseAsync(byte[] summary, CancellationToken cancellationToken)
    {
        Append(RecordKind.RunSummary, summary);
        await WaitAsync(0, cancellationToken).ConfigureAwait(false);
        await _ledger.CloseAsync(cancellationToken).ConfigureAwait(false);
    }

    public void Dispose() => _open.Dispose();

    private EntryBuilder NewEntry(uint entry, JournalOffset first) => new(_ledger.Id, entry, first, new RecordEncoder(2 * BucketBytes));

    private void BeginItems()
    {
        _open.Begin(RecordKind.RunItems);
        _open.Encoder.WriteByte(0);
    }

    /// <summary>Ends the open entry of items, and begins the next.</summary>
    public void TurnPage(bool overflows)
    {
        if (overflows)
            _open.Encoder.Slice(OverflowAt, 1)[0] = 1;
        Append();
        BeginItems();
    }

    /// <summary>Writes an entry after the items.</summary>
    public void Append(RecordKind kind, ReadOnlySpan<byte> body)
    {
        _open.Begin(kind);
        _open.Encoder.WriteRaw(body);
        Append();
    }

    private void Append()
    {
        var entry = _open;
        entry.Complete();
        entry.Seal(_epoch);
        _open = NewEntry(entry.Entry + 1, entry.First);
        _writing.Enqueue(TryAppendAsync(entry));
        Job.Heartbeat();
    }

    /// <summary>Returns its failure, since nobody waits for the entries after one that has failed.</summary>
    private async Task<Exception?> TryAppendAsync(EntryBuilder entry)
    {
        try
        {
            await _ledger.AppendAsync(entry.Bytes).ConfigureAwait(false);
            entry.Dispose();
            return null;
        }
        catch (Exception e)
        {
            return e;
        }
    }

    private async ValueTask WaitAsync(int left, CancellationToken cancellationToken)
    {
        while (_writing.Count > left)
        {
            if (await _writing.Dequeue().WaitAsync(cancellationToken).ConfigureAwait(false) is { } failure)
                ExceptionDispatchInfo.Throw(failure);
        }
    }
}

/// <summary>What a run is expected to hold.</summary>
/// <param name="First">No item has an earlier offset.</param>
/// <param name="Count">The number of items.</param>
/// <param name="Bytes">Their size.</param>
internal readonly record struct RunSize(JournalOffset First, long Count, long Bytes)
{
    /// <inheritdoc cref="RunFilter.SmallRun"/>
    public int SmallRun { get; init; } = RunFilter.SmallRun;
}
