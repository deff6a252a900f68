using System.Globalization;
using Daybook.Servers.Network;
using Daybook.Servers.Processes;

namespace Daybook.Orleans.Tests.Silos;

/// <summary>The connections of a silo with other silos, with clients and with ZooKeeper; a test can break them.</summary>
internal sealed class SiloNetwork : IAsyncDisposable
{
    private readonly FreePorts _ports = new();
    private readonly int[] _listening;
    private readonly FaultProxy[] _callers;
    private readonly FaultProxy[] _zooKeeper;

    /// <param name="zooKeeper">Where the servers of the ensemble are.</param>
    public SiloNetwork(string zooKeeper)
    {
        _listening = [_ports.Take(), _ports.Take()];
        _callers = Array.ConvertAll(_listening, FaultProxy.Start);
        _zooKeeper = [.. zooKeeper.Split(',')
            .Select(server => FaultProxy.Start(int.Parse(server.Split(':')[1], CultureInfo.InvariantCulture)))];
    }

    /// <summary>Where the silo finds ZooKeeper.</summary>
    public string ZooKeeper => string.Join(',', _zooKeeper.Select(server => server.Address));

    /// <summary>The ways of silos and clients to it.</summary>
    public FaultProxy[] FromCallers => _callers;

    public FaultProxy[] ToZooKeeper => _zooKeeper;

    /// <summary>Where other silos reach it.</summary>
    public int SiloPort => _callers[0].Port;

    /// <summary>Where silos and clients reach it, and where it listens.</summary>
    public IEnumerable<string> Ports => _callers.Select(proxy => proxy.Port).Concat(_listening).Select(port => $"{port}");

    /// <summary>Resets all connections; new ones succeed.</summary>
    public void Cut() => Array.ForEach(_callers, proxy => proxy.CutAll());

    /// <summary>Lets nothing pass.</summary>
    /// <param name="zooKeeper">Between the silo and ZooKeeper; otherwise to it from silos and clients.</param>
    /// <returns>What lets everything pass again, late.</returns>
    public Action Hold(bool zooKeeper)
    {
        var held = zooKeeper ? _zooKeeper : _callers;
        Array.ForEach(held, proxy => proxy.HoldAll());
        return () => Array.ForEach(held, proxy => proxy.ReleaseAll());
    }

    public async ValueTask DisposeAsync()
    {
        foreach (var proxy in _callers.Concat(_zooKeeper))
            await proxy.DisposeAsync();
        _ports.Dispose();
    }
}
