using Daybook.Core.Log;
using Daybook.Core.Partition;
using Daybook.Reactions;
using Daybook.Scheduling;

namespace Daybook;

/// <summary>The start of a book: everything begins at the same time, nothing waits for what lies outside of the process.</summary>
[Unsupervised("The opener of the book awaits it, and the ready check reports it.")]
internal sealed class BookStart(
    Opening<StoredBook> storage, Opening<OpenProjections> sink, PartitionRouter router, bool isWhole,
    BookProjections projections, BookReadiness readiness, BookAgreement agreement, Func<Task> checkedAsync)
{
    /// <summary>Whether this process is to own all partitions, as opposed to those that a cluster gives it.</summary>
    public bool IsWhole => isWhole;

    /// <summary>Completes when the store and the read models are open, and in a book that is owned as a whole every partition has been
    /// owned here.</summary>
    public Task Ready { get; private set; } = Task.CompletedTask;

    /// <summary>Completes when there is a reason to wait, and the read models are open or have failed to open: a standby serves
    /// them.</summary>
    public Task StandingBy { get; private set; } = Task.CompletedTask;

    /// <summary>Whether the book is ready, or has had a reason to wait.</summary>
    public bool IsOver => Ready.IsCompleted || StandingBy.IsCompleted;

    /// <summary>Whether there is a reason that waiting does not cure. <see cref="ReadyAsync"/> then ends with it.</summary>
    public bool HasFailed => readiness.HasFailed;

    /// <inheritdoc cref="PartitionRouter.Refusal"/>
    public DaybookException? Refusal => router.Refusal;

    public void Begin(IReactingBook book, int partitions)
    {
        storage.Start();
        sink.Start();
        if (isWhole)
            router.Start();
        var consumersChecked = projections.CheckedAsync(readiness);
        Ready = BecomeReadyAsync(book, partitions, consumersChecked);
        StandingBy = Task.WhenAll(readiness.StandingBy, consumersChecked);
        _ = Ready.ContinueWith(static ready => ready.Exception, CancellationToken.None,
            TaskContinuationOptions.OnlyOnFaulted | TaskContinuationOptions.ExecuteSynchronously, TaskScheduler.Default);
    }

    /// <summary>Waits until the book is ready.</summary>
    /// <exception cref="DaybookException">Waiting does not help.</exception>
    public async Task ReadyAsync(CancellationToken cancellationToken)
    {
        await Task.WhenAny(Ready, readiness.Failed).WaitAsync(cancellationToken).ConfigureAwait(false);
        if (!Ready.IsCompletedSuccessfully && !Ready.IsFaulted && readiness.Failed.IsCompleted)
            throw await readiness.Failed.ConfigureAwait(false);
        await Ready.ConfigureAwait(false);
    }

    /// <summary>Compiles what a takeover will ask of the store and the coordinator. Does nothing for a store that is open in one process
    /// only.</summary>
    /// <exception cref="DaybookException">The store or the coordinator refused something.</exception>
    public async Task RehearseAsync(CancellationToken cancellationToken)
    {
        if (storage.Value is not { Ledgers.ListsLocally: false } opened)
            return;
        await StoreRehearsal.RunAsync(opened.Ledgers, cancellationToken).ConfigureAwait(false);
        await CoordinatorRehearsal.RunAsync(opened.Coordinator, cancellationToken).ConfigureAwait(false);
    }

    /// <summary>
    /// The same for a program that opens the book to work with it: a store that cannot be opened is an error, and another process is waited
    /// for a limited time. The limit counts from the last entry that this process has replayed as an owner.
    /// </summary>
    public async Task OwnedWithinAsync(TimeSpan limit, Scheduler scheduler, TimeProvider time, CancellationToken cancellationToken)
    {
        using var waiting = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        var ready = ReadyAsync(cancellationToken);
        var late = StalledAsync(limit, scheduler, time, waiting.Token);
        var first = await Task.WhenAny(ready, storage.Refused, sink.Refused, late).ConfigureAwait(false);
        waiting.Cancel();
        if (first != ready && !cancellationToken.IsCancellationRequested)
            throw first == late ? NotOwned(limit) : await ((Task<DaybookException>)first).ConfigureAwait(false);
        await ready.ConfigureAwait(false);
    }

    private async Task StalledAsync(TimeSpan limit, Scheduler scheduler, TimeProvider time, CancellationToken cancellationToken)
    {
        var left = limit;
        do
        {
            await scheduler.DelayAsync(left, time, cancellationToken).ConfigureAwait(false);
            left = readiness.ReplayedAt is not 0 and var replayed ? limit - time.GetElapsedTime(replayed) : TimeSpan.Zero;
        }
        while (left >= TimeSpan.FromMilliseconds(1));
    }

    private DaybookException NotOwned(TimeSpan limit)
    {
        var missing = router.Status().FirstOrDefault(partition => !partition.IsOwned);
        return new DaybookException(ErrorCode.NotOwner,
            $"The book could not be opened within {limit.TotalSeconds:0.###} s (option {nameof(DaybookOptions.OwnershipTimeout)}). " +
            (missing?.Error ?? projections.Error ?? "Its projections have not started."));
    }

    private async Task BecomeReadyAsync(IReactingBook book, int partitions, Task consumersChecked)
    {
        try
        {
            var opened = await sink.OpenedAsync().ConfigureAwait(false);
            opened.Bind(book);
            await Task.WhenAny(consumersChecked).ConfigureAwait(false); // a task that several await directly leaves the scheduler
            if (readiness.Refusal is { } refusal)
                throw refusal;
            await storage.OpenedAsync().ConfigureAwait(false);
            if (!isWhole)
            {
                await agreement.ReachAsync(considers: false, CancellationToken.None).ConfigureAwait(false);
                return;
            }
            await router.Owned.ConfigureAwait(false);
            await projections.AttachedAsync().ConfigureAwait(false);
            if (router.MayBeSecond)
                await opened.ClaimedAsync().ConfigureAwait(false);
            await Task.WhenAll(opened.Reactions.Select(reaction => reaction.StartedAsync(partitions, CancellationToken.None)))
                .ConfigureAwait(false);
            await checkedAsync().ConfigureAwait(false);
        }
        catch (OperationCanceledException)
        {
            throw new DaybookException(ErrorCode.Closed, "The book was closed before it was ready.");
        }
    }
}
