using System.Text.Json.Serialization;

namespace Daybook;

/// <summary>How far a book has been upgraded to the running release of Daybook.</summary>
public sealed class UpgradeStatus
{
    [JsonConstructor]
    internal UpgradeStatus(
        Version level, Version newestLevel, bool isFinalizing, IReadOnlyList<string>? olderProcesses,
        IReadOnlyList<UpgradeProgress> pendingSteps) =>
        (Level, NewestLevel, IsFinalizing, OlderProcesses, PendingSteps) = (level, newestLevel, isFinalizing, olderProcesses, pendingSteps);

    /// <summary>
    /// The book's compatibility level: the oldest Daybook release that can open it, and so the oldest that you can roll back to.
    /// </summary>
    public Version Level { get; }

    /// <summary>The compatibility level that the book will have once the upgrade is finalized.</summary>
    public Version NewestLevel { get; }

    /// <summary>Whether the book is at the newest compatibility level.</summary>
    public bool IsFinalized => Level >= NewestLevel;

    /// <summary>Whether a finalization is in progress or was interrupted. Older releases cannot start until it ends.</summary>
    public bool IsFinalizing { get; }

    /// <summary>The running processes that do not support the newest level. Null if the book's coordinator cannot list its processes; all
    /// built-in coordinators can.</summary>
    public IReadOnlyList<string>? OlderProcesses { get; }

    /// <summary>The upgrade steps that some partitions have not finished, in the order in which they run.</summary>
    public IReadOnlyList<UpgradeProgress> PendingSteps { get; }
}

/// <summary>The progress of one upgrade step.</summary>
public sealed class UpgradeProgress
{
    [JsonConstructor]
    internal UpgradeProgress(string name, int done, int total) => (Name, Done, Total) = (name, done, total);

    /// <summary>What the step does.</summary>
    public string Name { get; }

    /// <summary>The number of partitions that have finished it or do not need it.</summary>
    public int Done { get; }

    /// <summary>The number of partitions.</summary>
    public int Total { get; }
}
