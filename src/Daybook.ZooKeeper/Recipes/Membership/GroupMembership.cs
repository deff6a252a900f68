using System.Runtime.CompilerServices;
using Daybook.Coordination;

namespace Daybook.ZooKeeper.Recipes;

/// <summary>Tracks which processes are members of a group, using ZooKeeper.</summary>
/// <remarks>
/// Members are ephemeral children of the group's node. A dead member is listed until its session expires, and a live one may be missing
/// while it has no session. Use it for routing and display, not to decide which process may write.
/// </remarks>
/// <param name="sessions">The provider of the sessions for joining and listing.</param>
/// <param name="path">The path of the group's node, which is created if missing.</param>
public sealed class GroupMembership(SessionKeeper sessions, string path)
{
    /// <summary>
    /// Adds this process to the group until the returned object is disposed. It rejoins automatically if the ZooKeeper session expires.
    /// </summary>
    /// <remarks>Update the returned node's data to publish a new payload.</remarks>
    /// <param name="member">
    /// The name; one segment of letters, digits, <c>-</c>, <c>_</c> and <c>.</c>. If it is taken, the call waits until it is free.
    /// </param>
    /// <param name="payload">What the member publishes about itself.</param>
    /// <param name="cancellationToken">Stops waiting.</param>
    /// <exception cref="ZooKeeperException">See <see cref="PersistentNode.StartAsync"/>.</exception>
    /// <exception cref="DaybookException"><see cref="ErrorCode.InvalidArgument"/> for a bad name.</exception>
    public Task<PersistentNode> JoinAsync(string member, ReadOnlyMemory<byte> payload = default,
        CancellationToken cancellationToken = default)
    {
        CoordinationKey.Check(member);
        if (member.Contains('/', StringComparison.Ordinal))
            throw new DaybookException(ErrorCode.InvalidArgument, $"The member name '{member}' must not contain '/'.");
        return PersistentNode.StartAsync(sessions, $"{path}/{member}", payload, cancellationToken);
    }

    /// <summary>Returns the current members, ordered by name.</summary>
    /// <exception cref="ZooKeeperException">No session could be opened, or the session ended or lacks read permission.</exception>
    public async Task<IReadOnlyList<GroupMember>> MembersAsync(CancellationToken cancellationToken = default)
    {
        var tree = await CachedSubtree.OpenAsync(sessions, path, cancellationToken).ConfigureAwait(false);
        await using var _ = tree.ConfigureAwait(false);
        return MembersOf(tree.Current);
    }

    /// <summary>
    /// Streams the group's full member list: first the current one, then a new one whenever a member joins, leaves or changes its data. A
    /// slow reader skips to the latest list.
    /// </summary>
    /// <remarks>A change of a member's session also produces a list. The list is reloaded after a lost connection or session.</remarks>
    /// <param name="cancellationToken">Stops the enumeration.</param>
    /// <exception cref="ZooKeeperException">The session lacks permission to read this.</exception>
    public async IAsyncEnumerable<IReadOnlyList<GroupMember>> FollowAsync(
        [EnumeratorCancellation] CancellationToken cancellationToken = default)
    {
        var tree = await CachedSubtree.OpenAsync(sessions, path, cancellationToken).ConfigureAwait(false);
        await using var _ = tree.ConfigureAwait(false);
        await foreach (var snapshot in tree.SnapshotsAsync(cancellationToken).ConfigureAwait(false))
            yield return MembersOf(snapshot);
    }

    private GroupMember[] MembersOf(SubtreeSnapshot snapshot) =>
    [
        .. snapshot.Nodes
            .Where(node => node.Value.Stat.EphemeralOwner != 0 && RecipeCalls.Parent(node.Key) == path)
            .Select(node => new GroupMember(RecipeCalls.Name(node.Key), node.Value.Data, node.Value.Stat.EphemeralOwner))
            .OrderBy(member => member.Name, StringComparer.Ordinal),
    ];
}
