using System.Runtime.CompilerServices;

namespace Daybook.Core.Tests.Exploring;

/// <summary>A state of all partitions, the queue of messages on each link between two of them, and the faults that are left.</summary>
internal struct World
{
    public const int Links = Setting.Partitions * Setting.Partitions;

    public PerPartition States;
    public PerLink Queues;
    public int CrashesLeft;
    public int TimeoutsLeft;

    public static int Link(int from, int to) => (from * Setting.Partitions) + to;

    public static int ReceiverOf(int link) => link % Setting.Partitions;

    /// <summary>Loses the messages on their way to a partition.</summary>
    public void ClearQueuesTo(int partition)
    {
        for (var from = 0; from < Setting.Partitions; from++)
            Queues[Link(from, partition)] = Messages.None;
    }

    /// <summary>Leaves a partition out: it has no state and no messages, and so no step.</summary>
    public void Remove(int partition)
    {
        States[partition] = null!;
        ClearQueuesTo(partition);
    }

    /// <summary>Only hashes are kept. Among 50 million states, the chance that two share one is below 1 in 10,000.</summary>
    public readonly ulong Hash()
    {
        var hash = Mix(Mix(0, CrashesLeft), TimeoutsLeft);
        foreach (var state in States)
            hash = Mix(hash, state?.Number ?? -1);
        foreach (var queue in Queues)
            hash = Mix(hash, queue);
        return hash;
    }

    private static ulong Mix(ulong hash, int value)
    {
        hash = (hash + (ulong)value + 2) * 0x9E3779B97F4A7C15;
        hash = (hash ^ (hash >> 32)) * 0xD6E8FEB86659FD93;
        return hash ^ (hash >> 32);
    }

    [InlineArray(Setting.Partitions)]
    public struct PerPartition
    {
        private LocalState _first;
    }

    [InlineArray(Links)]
    public struct PerLink
    {
        private int _first;
    }
}
