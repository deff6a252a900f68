using System.Globalization;
using Daybook.ZooKeeper;

namespace Daybook.Orleans.Membership;

/// <summary>Reads rows that belong together.</summary>
/// <remarks>
/// Every write of a row also sets the table's node, in one transaction. So rows that are read between two looks at that node are a snapshot
/// if it was not set in between; else they are read again. Each repetition means that another write has succeeded.
/// </remarks>
internal sealed class TableReader(ClusterNodes nodes)
{
    /// <summary>Reads all rows, or one, as of a moment after the call began.</summary>
    /// <exception cref="ZooKeeperException">ZooKeeper cannot be reached, or it refuses.</exception>
    public Task<MembershipTableData> ReadAsync(SiloAddress? only = null) => nodes.AskAsync(async client =>
    {
        await client.SyncAsync(nodes.Table).ConfigureAwait(false);
        for (var before = await TableAsync(client).ConfigureAwait(false); ;)
        {
            var silos = only is null ? await SilosAsync(client).ConfigureAwait(false) : [only];
            var rows = await Task.WhenAll(silos.Select(silo => RowAsync(client, silo))).ConfigureAwait(false);
            var after = await TableAsync(client).ConfigureAwait(false);
            if (after.ModifiedZxid == before.ModifiedZxid)
                return new MembershipTableData([.. rows.OfType<Tuple<MembershipEntry, string>>()],
                    new TableVersion(after.Version, Tag(after)));
            before = after;
        }
    });

    private static string Tag(NodeStat stat) => stat.Version.ToString(CultureInfo.InvariantCulture);

    private async Task<NodeStat> TableAsync(ZooKeeperClient client) => (await client.GetAsync(nodes.Table).ConfigureAwait(false)).Stat;

    private async Task<IEnumerable<SiloAddress>> SilosAsync(ZooKeeperClient client) =>
        (await client.ChildrenAsync(nodes.Rows).ConfigureAwait(false)).Names.Select(SiloAddress.FromParsableString);

    /// <returns>Null when there is no such row.</returns>
    private async Task<Tuple<MembershipEntry, string>?> RowAsync(ZooKeeperClient client, SiloAddress silo)
    {
        var read = await client.MultiReadAsync(
            [new ZooKeeperOperation.GetData(nodes.Row(silo)), new ZooKeeperOperation.GetData(nodes.Heartbeat(silo))]).ConfigureAwait(false);
        if (read.FirstOrDefault(result => result.Error is not (ZooKeeperError.None or ZooKeeperError.NoNode)) is { } refused)
            throw new ZooKeeperException(refused.Error, nodes.Row(silo),
                $"Reading the row of silo {silo} failed with {refused.Error}.");
        return read is [{ Data: { } row }, { Data: { } heartbeat }]
            ? Tuple.Create(MembershipRow.Read(silo, row.Data).ToEntry(silo, heartbeat.Data, nodes.Clock.Ahead), Tag(row.Stat))
            : null;
    }
}
