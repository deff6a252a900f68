namespace Daybook.Core.Partition;

/// <summary>Counts the commands whose outcome a partition has recorded. A retry does not count again.</summary>
/// <param name="All">The accepted, rejected and conflicting ones, including appends.</param>
/// <param name="Crossing">Those that also locked a stream of another partition.</param>
internal readonly record struct CommandCounts(long All, long Crossing)
{
    public CommandCounts Plus(CommandCounts other) => new(All + other.All, Crossing + other.Crossing);
}

/// <summary>The counts of a partition's owner at one moment. Each owner starts at zero.</summary>
internal readonly record struct OwnerCounts(Epoch Epoch, CommandCounts Counts)
{
    /// <summary>What was counted after an earlier reading; null if there is none, or it is from another owner.</summary>
    public CommandCounts? Since(OwnerCounts? earlier) =>
        earlier is { Counts: var before } && earlier.Value.Epoch == Epoch && before.All <= Counts.All && before.Crossing <= Counts.Crossing
            ? new CommandCounts(Counts.All - before.All, Counts.Crossing - before.Crossing)
            : null;
}
