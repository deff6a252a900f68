using Daybook.Core.Common;
using Daybook.Core.Log;

namespace Daybook.Core.Partition;

/// <summary>The open batch and those in flight, in order.</summary>
internal sealed class BatchQueue
{
    private const int InitialCapacity = 1024;
    private const int MostKeptBytes = 2 * 1024 * 1024;
    private readonly List<Batch> _inFlight = [];
    private readonly Stack<Batch> _unused = [];
    private LedgerId _ledger;
    private int _unusedBytes;

    public BatchQueue(LedgerId ledger, JournalOffset next)
    {
        _ledger = ledger;
        Open = NewBatch(1, 0, next);
    }

    /// <summary>Records are written here.</summary>
    public Batch Open { get; private set; }

    public int InFlight => _inFlight.Count;

    public long BytesInFlight { get; private set; }

    /// <summary>Batches sealed and not yet durable, oldest first.</summary>
    public IReadOnlyList<Batch> Pending => _inFlight;

    /// <summary>The newest batch with records that are not durable yet; null when all are.</summary>
    public Batch? Last => Open.HasRecords ? Open : _inFlight.Count > 0 ? _inFlight[^1] : null;

    /// <summary>The number of the last durable batch.</summary>
    public long Durable { get; private set; }

    /// <summary>Bytes written to the present ledger.</summary>
    public long LedgerBytes { get; private set; }

    /// <summary>Closes the open batch and begins the next.</summary>
    public Batch Seal(Epoch epoch)
    {
        var batch = Open;
        batch.Entry.SealRecords(epoch);
        _inFlight.Add(batch);
        BytesInFlight += batch.SealedBytes = batch.Entry.Bytes.Length;
        LedgerBytes += batch.Entry.Bytes.Length;
        Open = NewBatch(batch.Number + 1, batch.Entry.Entry + 1, batch.Entry.Next);
        return batch;
    }

    /// <summary>Takes the oldest batch out of flight.</summary>
    public Batch Complete()
    {
        var batch = _inFlight[0];
        _inFlight.RemoveAt(0);
        BytesInFlight -= batch.SealedBytes;
        Durable = batch.Number;
        return batch;
    }

    /// <summary>Takes back a durable batch for reuse.</summary>
    public void Recycle(Batch batch)
    {
        batch.Clear();
        if (_unusedBytes + batch.Entry.Encoder.Capacity <= MostKeptBytes)
        {
            _unusedBytes += batch.Entry.Encoder.Capacity;
            _unused.Push(batch);
        }
        else
        {
            batch.Entry.Dispose();
        }
    }

    /// <summary>The batch of a number that is not durable yet.</summary>
    public Batch At(long number) => number == Open.Number ? Open : _inFlight[(int)(number - Durable - 1)];

    /// <summary>The batch that holds a record which is not durable yet; null when it is.</summary>
    public Batch? Holding(Location at)
    {
        if (at.Ledger != _ledger || at.Entry > Open.Entry.Entry)
            return null;
        var age = Open.Entry.Entry - at.Entry;
        return age <= _inFlight.Count ? At(Open.Number - age) : null;
    }

    /// <summary>Goes on in another ledger; nothing may be open or in flight.</summary>
    public void Roll(LedgerId ledger)
    {
        if (_inFlight.Count > 0 || Open.HasRecords)
            throw new InvalidOperationException("A journal is rolled only between entries.");
        (_ledger, LedgerBytes) = (ledger, 0);
        var open = Open;
        Open = NewBatch(open.Number, 0, open.Entry.First);
        Recycle(open);
    }

    private Batch NewBatch(long number, uint entry, JournalOffset first)
    {
        if (!_unused.TryPop(out var unused))
            return new Batch(number, new EntryBuilder(_ledger, entry, first, new RecordEncoder(InitialCapacity)));
        _unusedBytes -= unused.Entry.Encoder.Capacity;
        unused.Begin(number, _ledger, entry, first);
        return unused;
    }
}
