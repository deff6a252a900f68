using Daybook.Core.Log;

namespace Daybook.Core.Consumers;

/// <summary>A merge's cursor in one journal, with the records that were read ahead of it.</summary>
/// <param name="partition">The partition.</param>
/// <param name="extent">Its journal when the reader started.</param>
/// <param name="from">Where the reader started. Records that this position covers are left out.</param>
/// <param name="output">Learns how far the cursor has come.</param>
internal sealed class MergeLane(PartitionId partition, JournalExtent extent, TransactionPosition from, MergeOutput output)
{
    private readonly Queue<StepBatch> _batches = [];
    private readonly JournalOffset _resumedAt = from.NextOf(partition);
    private int _index;

    public PartitionId Partition => partition;

    public JournalExtent Extent => extent;

    /// <summary>The offset after the records that were added.</summary>
    public JournalOffset Read { get; private set; } = from.LowestOf(partition);

    /// <summary>The record at the cursor; null when all that was added has been taken.</summary>
    public JournalStep? Head { get; private set; }

    /// <summary>All records before this offset have been taken.</summary>
    public JournalOffset Cursor => Head?.Position.Offset ?? Read;

    /// <summary>Whether it has room for another batch. It keeps two at most.</summary>
    public bool HasRoom => _batches.Count < 2;

    /// <summary>The <see cref="EventWeight"/> of its batches.</summary>
    public long Bytes { get; private set; }

    /// <summary>The greatest stored number that was read.</summary>
    public SequenceNumber Greatest { get; private set; }

    /// <summary>The journal's latest promise.</summary>
    public SequenceBound Bound { get; set; }

    /// <summary>Whether records are known to exist that were not read yet.</summary>
    public bool HasUnread => Read < extent.End || Read < Bound.End;

    /// <summary>Adds the batch that starts at <see cref="Read"/>.</summary>
    public void Add(StepBatch batch)
    {
        _batches.Enqueue(batch);
        Bytes += batch.Weight;
        Read = batch.Next;
        if (batch.Steps is [.., var last])
            Greatest = SequenceNumber.Max(Greatest, last.Number);
        if (Head is null)
            Move();
    }

    /// <summary>Goes on to the next record. Call it after the output has learned what became of the <see cref="Head"/>.</summary>
    public void Move()
    {
        for (Head = null; _batches.TryPeek(out var batch); _index = 0)
        {
            while (_index < batch.Steps.Count)
            {
                if (batch.Steps[_index++] is var step && (step.Position.Offset >= _resumedAt || !from.Covers(step.Position)))
                {
                    Head = step;
                    return;
                }
            }
            Bytes -= batch.Weight;
            output.Pass(new Position(partition, _batches.Dequeue().Next.Plus(-1)));
        }
    }
}
