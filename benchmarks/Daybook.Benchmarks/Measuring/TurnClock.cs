using System.Diagnostics;
using Daybook.Core.Partition;
using Daybook.Scheduling;

namespace Daybook.Benchmarks.Measuring;

/// <summary>Runs work on the process's thread pool and notes how long each turn of a partition's owner takes.</summary>
internal sealed class TurnClock : Scheduler
{
    private readonly Lock _lock = new();
    private Latencies _turns = new();
    private Latencies _collections = new();

    public override void Queue(IThreadPoolWorkItem work, bool preferLocal = false) =>
        ThreadPool.Queue(work is PartitionOwner ? new Turn(this, work) : work, preferLocal);

    /// <summary>The turns since the last call, and for how long the collector held each of those that it stopped.</summary>
    public (Latencies Turns, Latencies Collections) Take()
    {
        lock (_lock)
        {
            var taken = (_turns, _collections);
            (_turns, _collections) = (new Latencies(), new Latencies());
            return taken;
        }
    }

    private sealed class Turn(TurnClock clock, IThreadPoolWorkItem work) : IThreadPoolWorkItem
    {
        public void Execute()
        {
            var (start, held) = (Stopwatch.GetTimestamp(), GC.GetTotalPauseDuration());
            work.Execute();
            var (turn, collecting) = (Stopwatch.GetTimestamp() - start, GC.GetTotalPauseDuration() - held);
            lock (clock._lock)
            {
                clock._turns.Add(turn);
                if (collecting > TimeSpan.Zero)
                    clock._collections.Add((long)(collecting.TotalSeconds * Stopwatch.Frequency));
            }
        }
    }
}
