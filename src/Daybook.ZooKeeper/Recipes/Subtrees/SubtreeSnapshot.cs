using System.Collections.Immutable;

namespace Daybook.ZooKeeper.Recipes;

/// <summary>A ZooKeeper node that was created, changed or deleted between two snapshots of a subtree.</summary>
/// <param name="Path">The node's path.</param>
/// <param name="Before">The node in the earlier snapshot, or null if it was created.</param>
/// <param name="After">The node in the later snapshot, or null if it was deleted.</param>
public sealed record SubtreeChange(string Path, NodeData? Before, NodeData? After);

/// <summary>
/// An immutable copy of a ZooKeeper node and its descendants.
/// </summary>
/// <remarks>Nodes are read separately, so a copy that is made during changes may combine nodes from different moments.</remarks>
public sealed class SubtreeSnapshot
{
    internal SubtreeSnapshot(ImmutableSortedDictionary<string, NodeData> nodes) => Nodes = nodes;

    /// <summary>A snapshot with no nodes.</summary>
    public static SubtreeSnapshot Empty { get; } = new(ImmutableSortedDictionary.Create<string, NodeData>(StringComparer.Ordinal));

    /// <summary>The nodes by path, in ordinal order. Empty if the root does not exist.</summary>
    public ImmutableSortedDictionary<string, NodeData> Nodes { get; }

    /// <summary>Returns the nodes that were created, updated, deleted or recreated since an earlier snapshot, ordered by path.</summary>
    public IReadOnlyList<SubtreeChange> ChangesSince(SubtreeSnapshot earlier)
    {
        ArgumentNullException.ThrowIfNull(earlier);
        var changes = Nodes
            .Select(node => new SubtreeChange(node.Key, earlier.Nodes.GetValueOrDefault(node.Key), node.Value))
            .Where(change => !IsSame(change.Before, change.After))
            .Concat(earlier.Nodes.Where(node => !Nodes.ContainsKey(node.Key))
                .Select(node => new SubtreeChange(node.Key, node.Value, null)));
        return [.. changes.OrderBy(change => change.Path, StringComparer.Ordinal)];
    }

    internal bool IsSameAs(SubtreeSnapshot other) =>
        Nodes.Count == other.Nodes.Count && Nodes.All(node => IsSame(other.Nodes.GetValueOrDefault(node.Key), node.Value));

    private static bool IsSame(NodeData? one, NodeData? other) =>
        one?.Stat.ModifiedZxid == other?.Stat.ModifiedZxid && one?.Stat.CreatedZxid == other?.Stat.CreatedZxid;
}
