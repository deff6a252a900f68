using Daybook.Scheduling;

namespace Daybook.Servers.ZooKeeper;

/// <summary>The thread pool, with random numbers that shorten a ZooKeeper client's pause before it reconnects to 20 ms.</summary>
public sealed class QuickReconnects : Scheduler
{
    /// <inheritdoc/>
    public override void Queue(IThreadPoolWorkItem work, bool preferLocal = false) => ThreadPool.Queue(work, preferLocal);

    /// <inheritdoc/>
    public override Task CancelAsync(CancellationTokenSource source) => ThreadPool.CancelAsync(source);

    /// <inheritdoc/>
    public override Random NewRandom() => new SmallFractions();

    private sealed class SmallFractions : Random
    {
        public override double NextDouble() => 0.02;

        public override void NextBytes(Span<byte> buffer) => Shared.NextBytes(buffer); // ids need more than a seed of 31 bits
    }
}
