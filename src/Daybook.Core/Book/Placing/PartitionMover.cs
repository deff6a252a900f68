using Daybook.Core.Log;
using Daybook.Scheduling;

namespace Daybook;

/// <summary>Starts the partitions that this node should have, and hands the others over.</summary>
/// <param name="book">The book in this process.</param>
/// <param name="prepare">Has another node follow a partition, and returns whether it has caught up. Never throws.</param>
[Unsupervised("The placement job repeats a move that fails. The health checks report a partition that is left without an owner.")]
internal sealed class PartitionMover<TNode>(BookNode book, Func<TNode, PartitionId, Task<bool>> prepare)
    where TNode : notnull
{
    private static readonly TimeSpan s_longestCatchUp = TimeSpan.FromSeconds(2);

    private readonly Task[] _moves = [.. Enumerable.Repeat(Task.CompletedTask, book.Partitions)];
    private readonly Lock _lock = new();
    private bool _isLeaving;

    /// <summary>Waits for no move, so that one that hangs holds up no other. A partition that is served here stays until its next node
    /// waits for it.</summary>
    public void Apply(KnownNode<TNode>[] places, KnownNode<TNode> self, MemberView<TNode> view)
    {
        var own = self.Status!;
        for (var number = 0; number < _moves.Length; number++)
        {
            if (!_moves[number].IsCompleted)
                continue;
            var (partition, place) = (new PartitionId(number), places.ElementAtOrDefault(number));
            var yields = own.HasWithdrawn || (own.Impairment == Impairment.Coordinator && view.IsWantedByHealthy(partition));
            if (place == self && !yields)
                book.Start(partition);
            else if (yields || !book.Owns(partition))
                _moves[number] = book.StopAsync(partition).AsTask();
            else if (place?.Status?.Wants(partition) == true)
                _moves[number] = MoveAsync(partition, place);
        }
    }

    /// <summary>Waits for a partition's lease, and follows its journal meanwhile.</summary>
    /// <returns>Whether this node has caught up with the owner in time.</returns>
    public Task<bool> FollowAsync(PartitionId partition)
    {
        book.WarmUp();
        lock (_lock)
            return _isLeaving ? Task.FromResult(false) : book.FollowAsync(partition, s_longestCatchUp).AsTask();
    }

    /// <summary>Hands all partitions over, and follows no more: their leases would be kept from the next owners.</summary>
    /// <param name="places">The next node of each partition; empty if there is none.</param>
    public Task LeaveAsync(KnownNode<TNode>[] places)
    {
        lock (_lock)
            _isLeaving = true;
        return Task.WhenAll(_moves.Select((move, number) => !move.IsCompleted ? move
            : book.Owns(new(number)) ? MoveAsync(new(number), places.ElementAtOrDefault(number))
            : book.StopAsync(new(number)).AsTask()));
    }

    private async Task MoveAsync(PartitionId partition, KnownNode<TNode>? next)
    {
        if (next is null || !await prepare(next.Node, partition).ConfigureAwait(false))
            await book.PrepareToStopAsync(partition).ConfigureAwait(false);
        if (Volatile.Read(ref _isLeaving)) // the next node may be stopping too
            await book.SettleAsync(partition).ConfigureAwait(false);
        await book.StopAsync(partition).ConfigureAwait(false);
    }
}
