using Daybook.Orleans.Silo;
using Daybook.Servers.BookKeeper;
using Daybook.Servers.Network;
using Daybook.Servers.Postgres;
using Daybook.Servers.Processes;
using Daybook.Servers.ZooKeeper;

namespace Daybook.Orleans.Tests.Silos;

/// <summary>Servers and <see cref="DefaultNode"/> processes. One node runs in a separate network, whose firewall a test sets.</summary>
internal sealed class FirewalledCluster(string kind, SeparateNetwork network) : IAsyncDisposable
{
    private readonly FreePorts _ports = new();
    private readonly List<IAsyncDisposable> _processes = [];
    private readonly List<(string Target, int Port)> _targets = [];
    private string _zooKeeper = "", _postgres = "";

    public static async Task<string> OrderAsync(ServerProcess node, string order)
    {
        await node.WriteLineAsync(order);
        using var limit = new CancellationTokenSource(2 * Wait.Limit);
        return (await node.ReadLineAsync($"{order}: ", limit.Token))[(order.Length + 2)..];
    }

    public async Task StartServersAsync()
    {
        var postgres = Own(await PostgresServer.StartAsync(
            new() { Settings = new Dictionary<string, string> { ["listen_addresses"] = $"127.0.0.1,{network.Here}" } }));
        await File.AppendAllTextAsync((await postgres.QueryAsync("show hba_file")).Trim(), $"host all all {network.Here}/24 trust\n");
        await postgres.QueryAsync("select pg_reload_conf()");
        _postgres = postgres.ConnectionString.Replace("127.0.0.1", network.Here, StringComparison.Ordinal);
        _targets.Add(("PostgreSQL", postgres.Port));
        if (kind is not ("silos" or "standbys"))
            return;
        var zooKeeper = Own(await ZooKeeperServer.StartAsync(
            new() { Settings = new Dictionary<string, string> { ["clientPortAddress"] = "0.0.0.0" } }));
        _zooKeeper = $"{network.Here}:{zooKeeper.Port}";
        _targets.Add(("ZooKeeper", zooKeeper.Port));
        for (var i = 0; i < 3; i++)
            _targets.Add(("bookies", Own(await BookieProcess.StartAsync(_zooKeeper, "--host", network.Here, "--trusted-network")).Port));
    }

    /// <param name="isFar">Whether it runs behind the firewall.</param>
    public ServerProcess Start(bool isFar)
    {
        var (program, port) = (Path.Combine(AppContext.BaseDirectory, "Daybook.Orleans.Silo.dll"), _ports.Take());
        string[] args = [program, DefaultNode.Mode, kind, _zooKeeper, _postgres, $"{(isFar ? network.There : network.Here)}:{port}"];
        _targets.Add(("peers", port));
        return Own(isFar ? network.Start("dotnet", args) : ServerProcess.Start("dotnet", args));
    }

    /// <param name="fault">What the far node loses, followed by <c>input</c>, <c>output</c> or both.</param>
    public Task DropAsync(string fault) =>
        network.DropAsync(_targets.Where(each => each.Target == fault.Split(' ')[0]).Select(each => each.Port), fault.Split(' ')[1..]);

    /// <summary>Cuts the far node off from all servers and nodes.</summary>
    public Task DropAllAsync() => network.DropAsync(_targets.Select(each => each.Port), ["input", "output"]);

    public async ValueTask DisposeAsync()
    {
        foreach (var process in _processes.AsEnumerable().Reverse())
        {
            if (process is ServerProcess node)
                ClusterTest.Output?.WriteLine($"=== node {node.Id}\n{node.OutputTail}");
            await process.DisposeAsync();
        }
        _ports.Dispose();
    }

    private T Own<T>(T process)
        where T : IAsyncDisposable
    {
        _processes.Add(process);
        return process;
    }
}
