using System.Net.Security;
using Daybook.Servers;
using Daybook.Servers.Debian;
using Daybook.Servers.Network;
using Daybook.Servers.ZooKeeper;

namespace Daybook.ZooKeeper.Tests.Client;

/// <summary>Servers that are killed, restarted and frozen.</summary>
[Integration]
public sealed class ServerFailureTests
{
    private static readonly ZooKeeperServerOptions s_fast = new() { TickTime = TimeSpan.FromMilliseconds(100) };

    [SkippableFact(typeof(MissingToolException))]
    public async Task Session_outlives_a_server_that_is_killed_and_comes_back()
    {
        await using var server = await ZooKeeperServer.StartAsync(s_fast);
        await using var network = FaultProxy.Start(server.Port);
        await using var client = await ZooKeeperClient.ConnectAsync(Clients.Options(network.Address));
        var session = client.SessionId;
        await client.CreateAsync("/mine", mode: CreateMode.Ephemeral);
        var missed = await client.ExistsAndWatchAsync("/never");
        var zxid = client.LastZxid;
        await network.RefuseConnectionsAsync(); // a server that is starting may accept a connection and never answer it
        await server.KillAsync();
        await client.ReachesAsync(ZooKeeperState.Suspended);
        var waiting = client.SetAsync("/mine", new byte[] { 1 });
        await server.RestartAsync();
        network.AcceptConnections();
        Assert.Equal(1, (await waiting.WaitAsync(Clients.Patience)).Version);
        Assert.Equal((session, session), (client.SessionId, (await client.ExistsAsync("/mine"))!.EphemeralOwner));
        Assert.True(client.LastZxid > zxid);
        Assert.False(missed.Changed.IsCompleted);
    }

    [SkippableFact(typeof(MissingToolException))]
    public async Task No_call_waits_for_ever_when_a_server_is_frozen_and_goes_on()
    {
        await using var server = await ZooKeeperServer.StartAsync(s_fast);
        await using var proxy = FaultProxy.Start(server.Port);
        var time = new SkippingTime();
        await using var client = await ZooKeeperClient.ConnectAsync(Clients.Options(proxy.Address, time));
        await server.PauseAsync();
        var before = proxy.BytesPassed(ProxyDirection.ToServer);
        var call = client.SetAsync("/", new byte[100]);
        await Wait.UntilAsync(() => proxy.BytesPassed(ProxyDirection.ToServer) > before + 100, "the request was sent");
        time.Skip(client.NegotiatedTimeout * 2 / 3);
        var lost = await call.FailsAsync(ZooKeeperError.ConnectionLoss);
        Assert.True(lost.IsOutcomeUnknown);
        server.Resume();
        // The frozen server may have expired the session by its own clock.
        var after = await Record.ExceptionAsync(() => client.ExistsAsync("/").WaitAsync(Clients.Patience));
        Assert.True(after is null or ZooKeeperException { Error: ZooKeeperError.SessionExpired or ZooKeeperError.ConnectionLoss },
            after?.ToString());
    }

    [SkippableFact(typeof(MissingToolException)), Soak]
    public async Task Port_for_TLS_serves_a_client_that_trusts_it_and_no_other()
    {
        using var authority = new TestAuthority();
        await using var server = await ZooKeeperServer.StartAsync(new ZooKeeperServerOptions { Authority = authority });
        var options = Clients.Options($"127.0.0.1:{server.SecurePort}");
        await using (var client = await ZooKeeperClient.ConnectAsync(
            options with { Tls = new SslClientAuthenticationOptions { CertificateChainPolicy = authority.Trust } }))
        {
            await client.CreateAsync("/a", new byte[300_000]);
            Assert.Equal(300_000, (await client.GetAsync("/a")).Data.Length);
        }
        var once = options with { Time = new SingleAttempt() };
        var distrusted = await ZooKeeperClient.ConnectAsync(once with { Tls = new SslClientAuthenticationOptions() })
            .FailsAsync(ZooKeeperError.ConnectionLoss);
        Assert.Contains("certificate", distrusted.Message, StringComparison.OrdinalIgnoreCase);
        await ZooKeeperClient.ConnectAsync(once).FailsAsync(ZooKeeperError.ConnectionLoss);
    }

    [SkippableFact(typeof(MissingToolException))]
    public async Task Server_that_requires_certificates_serves_who_has_one()
    {
        using var authority = new TestAuthority();
        await using var server = await ZooKeeperServer.StartAsync(
            new ZooKeeperServerOptions { Authority = authority, RequireCertificate = true });
        using var certificate = authority.Issue("client");
        var tls = new SslClientAuthenticationOptions { ClientCertificates = [certificate], CertificateChainPolicy = authority.Trust };
        await using (var client = await ZooKeeperClient.ConnectAsync(Clients.Options(server.ConnectString) with { Tls = tls }))
            Assert.Contains(await client.WhoAmIAsync(), who => who is { Scheme: "x509", User: "CN=client" });

        tls = new SslClientAuthenticationOptions { CertificateChainPolicy = authority.Trust };
        var options = new ZooKeeperOptions(server.ConnectString) { Tls = tls, Time = new SingleAttempt() };
        var refused = await ZooKeeperClient.ConnectAsync(options).FailsAsync(ZooKeeperError.ConnectionLoss);
        Assert.Contains("bad certificate", refused.Message, StringComparison.OrdinalIgnoreCase);
    }
}
