using Daybook.Servers;
using Daybook.Servers.Network;
using Daybook.Servers.ZooKeeper;
using Daybook.ZooKeeper.Recipes;
using Daybook.ZooKeeper.Tests.Client;

namespace Daybook.ZooKeeper.Tests.Recipes;

/// <summary>A process that takes part, as the server sees it: its own session, over its own network.</summary>
public sealed class Participant : IAsyncDisposable
{
    private readonly ZooKeeperServer _server;

    /// <param name="server">Where its sessions are.</param>
    /// <param name="root">The root of its leases.</param>
    /// <param name="sessionTimeout">For a test of real expiries; by default a session does not expire unless the test ends it.</param>
    public Participant(ZooKeeperServer server, string root, TimeSpan? sessionTimeout = null)
    {
        _server = server;
        Network = FaultProxy.Start(server.Port);
        Sessions = new SessionKeeper(sessionTimeout is { } timeout
            ? new ZooKeeperOptions(Network.Address) { SessionTimeout = timeout, ConnectTimeout = Wait.Limit }
            : Clients.Options(Network.Address, Time));
        Leases = new ZooKeeperLeases(Sessions, root);
    }

    public FaultProxy Network { get; }

    public SkippingTime Time { get; } = new();

    public SessionKeeper Sessions { get; }

    public ZooKeeperLeases Leases { get; }

    /// <summary>Takes the network away until <see cref="Reconnect"/>; returns when the client knows.</summary>
    public async Task DisconnectAsync(CancellationToken cancellationToken = default)
    {
        var client = await Sessions.GetAsync(cancellationToken);
        await Network.RefuseConnectionsAsync();
        Network.CutAll();
        await Wait.UntilAsync(
            () => client.State != ZooKeeperState.Connected, "the client knew that it was disconnected",
            cancellationToken: cancellationToken);
    }

    public void Reconnect() => Network.AcceptConnections();

    /// <summary>Has the server end the session, which the client hears of when it reconnects.</summary>
    public async Task KillSessionAsync(CancellationToken cancellationToken = default)
    {
        var client = await Sessions.GetAsync(cancellationToken);
        await DisconnectAsync(cancellationToken);
        try
        {
            await SessionExpiry.ExpireAsync(_server, client.SessionId, client.Identity.Password);
        }
        finally
        {
            Reconnect();
        }
    }

    public async ValueTask DisposeAsync()
    {
        await Sessions.DisposeAsync();
        await Network.DisposeAsync();
    }
}
