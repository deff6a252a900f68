namespace Daybook.Orleans.Partitions;

/// <summary>
/// Limits how long the grain directory of partitions delays the stop of a silo in a cluster where some silos lack the book. The directory
/// waits for the next owner of each range to fetch its entries, which such a silo never does. Entries that are not fetched are recovered.
/// It also stops the directory of a silo that is disposed without a stop.
/// </summary>
/// <param name="directory">Orleans' directory.</param>
/// <param name="isMixed">Whether an active silo lacks the book.</param>
/// <param name="time">Measures the wait.</param>
internal sealed class DirectoryHandover(ILifecycleParticipant<ISiloLifecycle> directory, Func<bool> isMixed, TimeProvider time)
    : ILifecycleParticipant<ISiloLifecycle>, IDisposable
{
    private static readonly TimeSpan s_longest = TimeSpan.FromSeconds(1);

    /// <summary>Stops the directory's membership loop; null unless that runs.</summary>
    private ILifecycleObserver? _loop;

    public void Participate(ISiloLifecycle lifecycle) => directory.Participate(new Lifecycle(lifecycle, this));

    /// <summary>A host whose start fails is never stopped. Once its services are disposed, the loop would spin on a thread of the pool
    /// until the process ends.</summary>
    public void Dispose() => StopLoopAsync(new CancellationToken(canceled: true)).Ignore();

    private Task StartLoopAsync(ILifecycleObserver loop, CancellationToken cancellationToken) => (_loop = loop).OnStart(cancellationToken);

    private Task StopLoopAsync(CancellationToken cancellationToken) =>
        Interlocked.Exchange(ref _loop, null)?.OnStop(cancellationToken) ?? Task.CompletedTask;

    private async Task StopAsync(ILifecycleObserver observer, CancellationToken cancellationToken)
    {
        using var late = new CancellationTokenSource(isMixed() ? s_longest : Timeout.InfiniteTimeSpan, time);
        using var ending = CancellationTokenSource.CreateLinkedTokenSource(late.Token, cancellationToken);
        await observer.OnStop(ending.Token).ConfigureAwait(false);
    }

    private sealed class Lifecycle(ISiloLifecycle inner, DirectoryHandover handover) : ISiloLifecycle
    {
        public int HighestCompletedStage => inner.HighestCompletedStage;

        public int LowestStoppedStage => inner.LowestStoppedStage;

        public IDisposable Subscribe(string observerName, int stage, ILifecycleObserver observer) =>
            stage > ServiceLifecycleStage.RuntimeInitialize
                ? inner.Subscribe(observerName, stage, observer.OnStart, token => handover.StopAsync(observer, token))
                : inner.Subscribe(observerName, stage, token => handover.StartLoopAsync(observer, token), handover.StopLoopAsync);
    }
}
