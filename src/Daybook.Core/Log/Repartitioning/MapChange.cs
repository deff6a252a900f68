using Daybook.Core.Model;

namespace Daybook.Core.Log;

/// <summary>The partition maps before and after a re-partitioning. The <i>heirs</i> of an old partition are the new ones that may have
/// streams of it.</summary>
internal sealed class MapChange(PartitionMap before, PartitionMap after)
{
    private readonly PartitionId[]?[] _heirs = new PartitionId[before.Count][];
    private readonly HeirShare[]?[] _shares = new HeirShare[before.Count][];

    public PartitionMap Before => before;

    public PartitionMap After => after;

    private bool ChangesRule => !before.Rule.Equals(after.Rule);

    /// <exception cref="DaybookException"><see cref="ErrorCode.InvalidArgument"/>: nothing changes.</exception>
    public void Check()
    {
        if (before.Count == after.Count && !ChangesRule)
            throw new DaybookException(ErrorCode.InvalidArgument,
                $"The book already has {before.Count} partitions and the placement rule '{before.Rule}'. Nothing was changed. Choose " +
                "another number or rule.");
    }

    public IReadOnlyList<PartitionId> HeirsOf(PartitionId partition) =>
        _heirs[partition.Value] ??= [.. before.Overlapping(partition, after)];

    /// <summary>The heirs in disjoint shares. Under the same rule, only the first and the last may have other old partitions too.</summary>
    public IReadOnlyList<HeirShare> SharesOf(PartitionId partition) => _shares[partition.Value] ??= HeirsOf(partition).ToArray() switch
    {
        var all when ChangesRule => [new(all)],
        [var first, .. { Length: > 0 } inner, var last] => [new([first]), new(inner), new([last])],
        var few => Array.ConvertAll(few, heir => new HeirShare([heir])),
    };

    /// <summary>The heirs that may have an aggregate of a command. Under a new rule that is every partition, unless the command is in
    /// the scope of a tenant that becomes a group.</summary>
    public IReadOnlyList<PartitionId> HeirsOf(PartitionId partition, in RecordedCommand command) =>
        ChangesRule && command.Metadata().Headers?.GetValueOrDefault(TenantScope.Header) is { } tenant && TenantScope.IsName(tenant)
        && after.OfGroup(TenantScope.Named(tenant)) is { } group
            ? [group]
            : HeirsOf(partition);
}
