using Daybook.Core.Log;
using Daybook.Files;

namespace Daybook.Core.Operations;

/// <summary>Gives the lines of an export the place of their command, and their rank in it. Add the pages of all partitions first. Both
/// pages and lines must come partition by partition.</summary>
internal sealed class ExportOrder : IDisposable
{
    private const int Block = 128;
    private const int BlocksInMemory = 2048;

    private readonly TemporaryBlocks<TransactionId, Commit> _commits = new(Block, BlocksInMemory);
    private readonly TemporaryBlocks<(int Partition, long Block), UnnumberedStep> _steps = new(Block, BlocksInMemory);
    private readonly TemporaryBlocks<(int Partition, long Block), long> _ticks = new(Block, BlocksInMemory);
    private readonly Dictionary<int, (long Steps, long CopiedEnd)> _journals = [];
    private (Position At, int Lines) _record;

    public void Add(PartitionId partition, SharePage page)
    {
        foreach (var share in page.Shares.Where(share => share.IsPrepared || share.Order is not null))
        {
            ref var commit = ref CommitOf(share.Transaction);
            commit = share.IsPrepared ? commit with { Prepared = commit.Prepared + 1 } : commit with
            {
                Key = new OrderKey(OrderKey.SequenceIn(share.Order), new Position(partition, new JournalOffset(share.Offset))),
                NextRank = commit.NextRank + share.Events + share.Copies,
            };
        }
        var (count, copiedEnd) = _journals.GetValueOrDefault(partition.Value);
        foreach (var step in page.Unnumbered)
            At(_steps, partition.Value, count++) = step;
        _journals[partition.Value] = (count, Math.Max(copiedEnd, page.CopiedEnd));
    }

    /// <summary>Merges the records without numbers as readers do, and makes their times rise in that order.</summary>
    public void MergeUnnumbered()
    {
        var (queue, taken, ticks) = (new CommitQueue(), _journals.Keys.ToDictionary(partition => partition, _ => 0L), 0L);
        foreach (var partition in _journals.Keys)
            Enqueue(queue, partition, 0);
        while (queue.TryTake(out var next))
        {
            var step = At(_steps, next.Partition, taken[next.Partition]);
            At(_ticks, next.Partition, step.Offset) = ticks = Math.Max(ticks + 1, step.Ticks);
            if (step.Step == TransactionStep.Decided || (next.IsCopied && step.Step == TransactionStep.Prepared))
                CommitOf(step.Transaction).Key = new OrderKey(new(0, ticks), new(new(next.Partition), new(step.Offset)));
            Enqueue(queue, next.Partition, ++taken[next.Partition]);
        }
    }

    /// <param name="line">The next line, from <see cref="EventJson.WithPlace"/>.</param>
    /// <param name="share">The share of its record; null if that has its whole command.</param>
    public EventJson WithOrder(EventJson line, RecordShare? share)
    {
        var at = new Position(new PartitionId(line.Partition), new JournalOffset(line.Offset));
        _record = (at, _record.At == at ? _record.Lines + 1 : 1);
        if (!OrderKey.SequenceIn(line.Order).IsStored && At(_ticks, line.Partition, line.Offset) is > 0 and var ticks)
            line = line with { Order = new OrderKey(new(0, ticks), at).ToString() };
        if (share?.Coordinator is null)
            return line with { Rank = line.Rank ?? _record.Lines - 1 };
        ref var commit = ref CommitOf(share.Transaction);
        return line with
        {
            Order = commit.Key?.ToString() ?? line.Order,
            Rank = line.Rank ?? (share.Participants is null ? commit.NextRank++ : _record.Lines - 1),
        };
    }

    public void Dispose()
    {
        _commits.Dispose();
        _steps.Dispose();
        _ticks.Dispose();
    }

    private static ref T At<T>(TemporaryBlocks<(int, long), T> blocks, int partition, long index)
        where T : unmanaged => ref blocks.Get((partition, index / Block))[index % Block];

    private ref Commit CommitOf(TransactionId id) => ref _commits.Get(id with { Number = id.Number / Block })[id.Number & (Block - 1)];

    private void Enqueue(CommitQueue queue, int partition, long index)
    {
        if (index == _journals[partition].Steps)
            return;
        var step = At(_steps, partition, index);
        queue.Add(new(partition, new SequenceNumber(0, step.Ticks), step.Step, step.Transaction)
        {
            IsCopied = step.Offset < _journals[partition].CopiedEnd,
            Awaited = step.Step == TransactionStep.Decided ? CommitOf(step.Transaction).Prepared
                : step.Step == TransactionStep.Committed && CommitOf(step.Transaction).Key is not null ? 1 : 0,
        });
    }

    /// <summary>The place of a transaction's decision, the count of its prepared records, and the rank of their next event.</summary>
    private record struct Commit(OrderKey? Key, int Prepared, int NextRank);
}
