using System.Collections.Immutable;
using Daybook.ZooKeeper.Recipes;

namespace Daybook.Orleans.Membership;

/// <summary>What a watch of the table shows. It lags a little; the table itself is read before anything is written.</summary>
/// <param name="Version">The version of the table.</param>
/// <param name="Rows">The rows.</param>
/// <param name="Present">The silos whose session lives.</param>
internal sealed record ClusterView(int Version, IReadOnlyDictionary<SiloAddress, MembershipRow> Rows, IReadOnlySet<SiloAddress> Present)
{
    /// <summary>The silos that should be present and are not. A silo is present from before its row is written until after it is
    /// dead.</summary>
    public IEnumerable<SiloAddress> Missing => Rows.Where(row => row.Value.Status != SiloStatus.Dead && !Present.Contains(row.Key))
        .Select(row => row.Key);

    /// <summary>Where clients can connect.</summary>
    public IEnumerable<Uri> Gateways =>
        from row in Rows
        where row.Value is { Status: SiloStatus.Active, ProxyPort: > 0 }
        select SiloAddress.New(row.Key.Endpoint.Address, row.Value.ProxyPort, row.Key.Generation).ToGatewayUri();

    public static ClusterView Of(ClusterNodes nodes, SubtreeSnapshot snapshot)
    {
        var version = snapshot.Nodes.GetValueOrDefault(nodes.Table)?.Stat.Version ?? 0;
        var rows = Below(nodes.Rows).ToDictionary(node => node.Silo, node => MembershipRow.Read(node.Silo, node.Data));
        return new ClusterView(version, rows, Below(nodes.Presences).Select(node => node.Silo).ToHashSet());

        IEnumerable<(SiloAddress Silo, byte[] Data)> Below(string folder) =>
            from node in snapshot.Nodes
            where RecipeCalls.Parent(node.Key) == folder
            select (SiloAddress.FromParsableString(RecipeCalls.Name(node.Key)), node.Value.Data);
    }
}
