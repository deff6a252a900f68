using System.Net;
using Daybook.Orleans.Membership;
using Daybook.Servers.ZooKeeper;
using Daybook.ZooKeeper;

namespace Daybook.Orleans.Tests.Membership;

/// <summary>The membership table as one process sees it, and the rows that tests write.</summary>
internal sealed class TableClient : IAsyncDisposable
{
    private static int s_generation;

    public TableClient(ZooKeeperOptions options, string cluster, TimeProvider? time = null)
    {
        Nodes = new ClusterNodes(new SessionKeeper(options), cluster, time ?? TimeProvider.System);
        Table = new ZooKeeperMembershipTable(Nodes);
    }

    public ClusterNodes Nodes { get; }

    public IMembershipTable Table { get; }

    public static Task<TableClient> OpenAsync(string connectString, string cluster) =>
        OpenAsync(Options(connectString), cluster);

    /// <summary>Options whose timeouts expire only by a hang, or when the test moves the clock.</summary>
    public static ZooKeeperOptions Options(string connectString, TimeProvider? time = null) => new(connectString)
    {
        SessionTimeout = Wait.Limit, ConnectTimeout = Wait.Limit, Scheduler = new QuickReconnects(), Time = time ?? TimeProvider.System,
    };

    public static async Task<TableClient> OpenAsync(ZooKeeperOptions options, string cluster, TimeProvider? time = null)
    {
        var client = new TableClient(options, cluster, time);
        await client.Table.InitializeMembershipTableAsync(true, default);
        return client;
    }

    public static SiloAddress NewSilo() => SiloAddress.New(IPAddress.Loopback, 11111, Interlocked.Increment(ref s_generation));

    public static MembershipEntry Entry(SiloStatus status = SiloStatus.Joining, DateTime? at = null)
    {
        var time = at ?? new DateTime(2030, 1, 2, 3, 4, 5, 678, DateTimeKind.Utc).AddTicks(9);
        return new MembershipEntry
        {
            SiloAddress = NewSilo(), Status = status, HostName = "host", SiloName = "Silo 1", RoleName = "role", ProxyPort = 30000,
            UpdateZone = 1, FaultZone = 2,
            StartTime = time, IAmAliveTime = time, SuspectTimes = [Tuple.Create(NewSilo(), time), Tuple.Create(NewSilo(), time)],
        };
    }

    public Task<MembershipTableData> ReadAsync() => Table.ReadAllAsync(default);

    /// <summary>Inserts a row as of now.</summary>
    public async Task<MembershipEntry> InsertAsync(MembershipEntry entry)
    {
        Assert.True(await Table.InsertRowAsync(entry, (await ReadAsync()).Version.Next(), default));
        return entry;
    }

    public ValueTask DisposeAsync() => Nodes.DisposeAsync();
}
