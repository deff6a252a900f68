using Daybook.Core.Log;
using Daybook.Core.Partition;

namespace Daybook.Core.Features;

/// <summary>Takes the partitions of this process as far as they get with an order. Used by one caller at a time.</summary>
/// <param name="host">The book.</param>
/// <param name="worker">Has the kinds of orders, and the places.</param>
/// <param name="newRun">Starts an order in a partition.</param>
internal sealed class RemovalPass(RemovalHost host, RemovalWorker worker, Func<RemovalOrder, PartitionId, RemovalRun> newRun)
{
    private const int MostErrorChars = 1000;

    private readonly Dictionary<PartitionId, RemovalRun> _runs = [];
    private readonly Dictionary<RemovalOrder, Removal> _described = [];
    private readonly HashSet<(Guid Order, PartitionId Partition)> _purged = [];

    /// <summary>Why a partition made no progress in the last pass; null if all did.</summary>
    public (RemovalOrder Order, PartitionId Partition, string Reason)? Failure { get; private set; }

    /// <summary>Edits the partitions, and purges the book's stores.</summary>
    /// <returns>The progress of all partitions.</returns>
    public async ValueTask<RemovalProgress[]> RunAsync(RemovalStore store, RemovalOrder order, CancellationToken cancellationToken)
    {
        var progress = await store.ProgressAsync(order, cancellationToken).ConfigureAwait(false);
        var owned = host.Partitions.Map.All.Where(host.Local.Router.Owns).ToList();
        foreach (var partition in owned.Where(each => progress[each.Value].Step < RemovalStep.Purge))
            progress[partition.Value] = await EditAsync(store, order, partition, progress, cancellationToken).ConfigureAwait(false);
        foreach (var partition in owned.FindAll(each => _runs.GetValueOrDefault(each) is { IsWaiting: true } run && run.Order == order))
            progress[partition.Value] = await EditAsync(store, order, partition, progress, cancellationToken).ConfigureAwait(false);
        var purging = owned.FindAll(each => progress[each.Value].Step == RemovalStep.Purge && !_purged.Contains((order.Token, each)));
        if (purging is not [var first, ..])
            return progress;
        if (await TryAsync(order, first, host.PurgeAsync, cancellationToken).ConfigureAwait(false) is not { } error)
        {
            _purged.UnionWith(purging.Select(each => (order.Token, each)));
            return progress;
        }
        foreach (var partition in purging)
            await SaveAsync(store, order, partition, progress, RemovalStep.Purge, error, cancellationToken).ConfigureAwait(false);
        return progress;
    }

    /// <summary>Once all journals are edited, finishes the purged partitions whose places have followed. It updates the progress.</summary>
    public async ValueTask FollowAsync(
        RemovalStore store, RemovalOrder order, RemovalProgress[] progress, CancellationToken cancellationToken)
    {
        if (Array.Exists(progress, each => each.Step < RemovalStep.Purge))
            return;
        foreach (var partition in host.Partitions.Map.All.Where(host.Local.Router.Owns).ToList())
        {
            if (progress[partition.Value].Step != RemovalStep.Purge || !_purged.Contains((order.Token, partition)))
                continue;
            var step = RemovalStep.Purge;
            var error = await TryAsync(order, partition, AskAsync, cancellationToken).ConfigureAwait(false);
            await SaveAsync(store, order, partition, progress, step, error, cancellationToken).ConfigureAwait(false);

            async ValueTask AskAsync(CancellationToken token)
            {
                // The caller of a forced removal asks the places itself what they have passed over.
                var owner = host.Local.Router.OwnerOf(partition);
                if (await worker.FollowAsync(owner, order, Describe(order).Scope, new RemovalFindings(), token).ConfigureAwait(false))
                    step = RemovalStep.Done;
            }
        }
    }

    /// <summary>An order's removal, for what is the same in all partitions.</summary>
    public Removal Describe(RemovalOrder order) =>
        _described.GetValueOrDefault(order) ?? (_described[order] = worker.Create(order, default));

    /// <summary>Begins a pass, and drops what is kept for orders that are gone.</summary>
    public void Begin(List<RemovalOrder> orders)
    {
        Failure = null;
        _purged.RemoveWhere(each => !orders.Exists(order => order.Token == each.Order));
        foreach (var order in _described.Keys.Except(orders).ToList())
            _described.Remove(order);
        foreach (var (partition, _) in _runs.Where(each => !orders.Contains(each.Value.Order)).ToList())
            Drop(partition);
    }

    private async ValueTask<RemovalProgress> EditAsync(
        RemovalStore store, RemovalOrder order, PartitionId partition, RemovalProgress[] all, CancellationToken cancellationToken)
    {
        var progress = all[partition.Value];
        if (_runs.GetValueOrDefault(partition) is { } other && other.Order != order)
        {
            if (worker.Kinds.ContainsKey(order.Kind) && !Describe(order).EditsRecords)
                return await RunAsideAsync(store, order, partition, all, cancellationToken).ConfigureAwait(false);
            // One at a time, so that they do not restart the partition in turns.
            if (other.Progress.Step < RemovalStep.Purge && string.CompareOrdinal(other.Order.Id, order.Id) < 0)
                return await WaitAsync(store, order, partition, progress, other, cancellationToken).ConfigureAwait(false);
            Drop(partition);
        }
        var error = await TryAsync(order, partition, RunAsync, cancellationToken).ConfigureAwait(false);
        var run = _runs.GetValueOrDefault(partition);
        run?.NoteAttempt(error);
        progress = run?.Progress ?? progress;
        if (progress.Step >= RemovalStep.Purge)
            Drop(partition);
        else if (error is not null && error != progress.Error && host.Local.Router.Owns(partition))
            await store.SaveAsync(order, partition, progress with { Error = error }, cancellationToken).ConfigureAwait(false);
        return progress;

        ValueTask RunAsync(CancellationToken token) =>
            (_runs.GetValueOrDefault(partition) ?? (_runs[partition] = newRun(order, partition))).RunAsync(all, token);
    }

    /// <summary>An order that edits no records restarts nothing, so it need not wait for another one.</summary>
    private async ValueTask<RemovalProgress> RunAsideAsync(
        RemovalStore store, RemovalOrder order, PartitionId partition, RemovalProgress[] all, CancellationToken cancellationToken)
    {
        using var aside = newRun(order, partition);
        var error = await TryAsync(order, partition, token => aside.RunAsync(all, token), cancellationToken).ConfigureAwait(false);
        all[partition.Value] = aside.Progress;
        if (error is not null)
            await SaveAsync(store, order, partition, all, aside.Progress.Step, error, cancellationToken).ConfigureAwait(false);
        return all[partition.Value];
    }

    private static async ValueTask SaveAsync(RemovalStore store, RemovalOrder order, PartitionId partition, RemovalProgress[] all,
        RemovalStep step, string? error, CancellationToken cancellationToken)
    {
        var changed = all[partition.Value] with { Step = step, Error = error };
        if (changed != all[partition.Value])
            await store.SaveAsync(order, partition, changed, cancellationToken).ConfigureAwait(false);
        all[partition.Value] = changed;
    }

    /// <summary>An order that waits for one that is stuck reports its error.</summary>
    private static async ValueTask<RemovalProgress> WaitAsync(RemovalStore store, RemovalOrder order, PartitionId partition,
        RemovalProgress progress, RemovalRun ahead, CancellationToken cancellationToken)
    {
        var error = ahead.WhyStuck is { } why ? $"It waits for the {ahead.Order.Kind} '{ahead.Order.Id}', which is stuck: {why}" : null;
        if (error != progress.Error)
            await store.SaveAsync(order, partition, progress with { Error = error }, cancellationToken).ConfigureAwait(false);
        return progress;
    }

    /// <returns>Why the work failed; null if it succeeded.</returns>
    private async ValueTask<string?> TryAsync(
        RemovalOrder order, PartitionId partition, Func<CancellationToken, ValueTask> work, CancellationToken cancellationToken)
    {
        try
        {
            await work(cancellationToken).ConfigureAwait(false);
            return null;
        }
        catch (Exception e) when (!cancellationToken.IsCancellationRequested) // a store may throw anything
        {
            var reason = e is OperationCanceledException ? PartitionErrors.NoOwner(partition, null).Message : ExceptionText.Of(e);
            reason = reason.Length > MostErrorChars ? reason[..MostErrorChars] : reason;
            Failure ??= (order, partition, reason);
            return reason;
        }
    }

    private void Drop(PartitionId partition)
    {
        if (_runs.Remove(partition, out var run))
            run.Dispose();
    }
}
