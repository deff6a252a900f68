using Daybook.Orleans.Supervision;

namespace Daybook.Orleans.Partitions;

/// <summary>
/// Limits how long the grain directory of partitions delays the stop of a silo in a cluster where some silos lack the book. The directory
/// waits for the next owner of each range to fetch its entries, which such a silo never does. Entries that are not fetched are recovered.
/// </summary>
/// <param name="directory">Orleans' directory.</param>
/// <param name="isMixed">Whether an active silo lacks the book.</param>
/// <param name="time">Measures the wait.</param>
internal sealed class DirectoryHandover(
    ILifecycleParticipant<ISiloLifecycle> directory, Func<bool> isMixed, [ClusterClock] TimeProvider time)
    : ILifecycleParticipant<ISiloLifecycle>, DirectoryShutdown.IWrapper
{
    private static readonly TimeSpan s_longest = TimeSpan.FromSeconds(1);

    public void Participate(ISiloLifecycle lifecycle) => directory.Participate(new Lifecycle(lifecycle, StopAsync));

    private async Task StopAsync(ILifecycleObserver observer, CancellationToken cancellationToken)
    {
        using var late = new CancellationTokenSource(isMixed() ? s_longest : Timeout.InfiniteTimeSpan, time);
        using var ending = CancellationTokenSource.CreateLinkedTokenSource(late.Token, cancellationToken);
        await observer.OnStop(ending.Token).ConfigureAwait(false);
    }

    private sealed class Lifecycle(ISiloLifecycle inner, Func<ILifecycleObserver, CancellationToken, Task> stop) : ISiloLifecycle
    {
        public int HighestCompletedStage => inner.HighestCompletedStage;

        public int LowestStoppedStage => inner.LowestStoppedStage;

        public IDisposable Subscribe(string observerName, int stage, ILifecycleObserver observer) =>
            stage > ServiceLifecycleStage.RuntimeInitialize
                ? inner.Subscribe(observerName, stage, observer.OnStart, token => stop(observer, token))
                : inner.Subscribe(observerName, stage, observer);
    }
}
