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

    /// <summary>
    /// The oldest Daybook release that will be able to open the book once <c>FinalizeUpgradeAsync</c> has made the upgrade permanent.
    /// </summary>
    public Version NewestLevel { get; }

    /// <summary>
    /// Whether the upgrade to this Daybook release is permanent, so that there is no need to call <c>FinalizeUpgradeAsync</c>.
    /// </summary>
    public bool IsFinalized => Level >= NewestLevel;

    /// <summary>
    /// Whether making the upgrade permanent (<c>FinalizeUpgradeAsync</c>) has started but not finished, possibly because it was
    /// interrupted. Meanwhile, older Daybook releases cannot open the book.
    /// </summary>
    public bool IsFinalizing { get; }

    /// <summary>
    /// The processes that still run an older Daybook release, and so prevent making the upgrade permanent. Null if a custom coordination
    /// store cannot list processes.
    /// </summary>
    public IReadOnlyList<string>? OlderProcesses { get; }

    /// <summary>The upgrade steps that some partitions have not finished, in the order in which they run.</summary>
    public IReadOnlyList<UpgradeProgress> PendingSteps { get; }
}

/// <summary>How many partitions have finished one step of upgrading a book to a newer Daybook release.</summary>
public sealed class UpgradeProgress
{
    [JsonConstructor]
    internal UpgradeProgress(string name, int done, int total) => (Name, Done, Total) = (name, done, total);

    /// <summary>A short description of this step of upgrading the book to a newer Daybook release.</summary>
    public string Name { get; }

    /// <summary>The number of partitions that have finished this upgrade step or do not need it.</summary>
    public int Done { get; }

    /// <summary>The total number of partitions that this upgrade step covers, finished or not.</summary>
    public int Total { get; }
}
