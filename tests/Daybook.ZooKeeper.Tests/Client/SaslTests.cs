using Daybook.Servers;
using Daybook.Servers.Debian;
using Daybook.Servers.Network;
using Daybook.Servers.ZooKeeper;
using Daybook.ZooKeeper.Tests.FakeServer;
using Daybook.ZooKeeper.Wire;

namespace Daybook.ZooKeeper.Tests.Client;

/// <summary>Logins by SASL DIGEST-MD5.</summary>
public sealed class SaslTests
{
    [SkippableFact(typeof(MissingToolException)), Integration]
    public async Task Server_that_requires_a_login_serves_its_users_and_nobody_else()
    {
        var users = new Dictionary<string, string> { ["bob"] = "secret", ["zoë"] = "größe", ["иван"] = "пароль" };
        await using var server = await ZooKeeperServer.StartAsync(new ZooKeeperServerOptions { SaslUsers = users, RequireSasl = true });
        var options = Clients.Options(server.ConnectString) with { Acl = ZooKeeperAcl.Creator };
        foreach (var (user, password) in users)
        {
            await using var client = await ZooKeeperClient.ConnectAsync(
                options with { Credentials = [ZooKeeperCredentials.Sasl(user, password)] });
            var made = await client.CreateAsync("/" + user);
            Assert.Equal([new ZooKeeperAcl(ZooKeeperPermissions.All, "sasl", user)], (await client.GetAclAsync(made.Path)).Entries);
        }

        var wrong = options with { Credentials = [ZooKeeperCredentials.Sasl("bob", "guess")] };
        Assert.Contains("credentials", (await ZooKeeperClient.ConnectAsync(wrong).FailsAsync(ZooKeeperError.AuthFailed)).Message,
            StringComparison.Ordinal);
        await using var nobody = await ZooKeeperClient.ConnectAsync(options);
        Assert.Contains("Credentials", (await nobody.GetAsync("/").FailsAsync(ZooKeeperError.SaslAuthRequired)).Message,
            StringComparison.Ordinal);
    }

    [SkippableFact(typeof(MissingToolException)), Integration]
    public async Task Session_logs_in_again_on_each_connection()
    {
        await using var server = await ZooKeeperServer.StartAsync(
            new ZooKeeperServerOptions { SaslUsers = new Dictionary<string, string> { ["bob"] = "secret" }, RequireSasl = true });
        await using var network = FaultProxy.Start(server.Port);
        await using var client = await ZooKeeperClient.ConnectAsync(
            Clients.Options(network.Address) with { Credentials = [ZooKeeperCredentials.Sasl("bob", "secret")] });
        await client.CreateAsync("/his", acl: ZooKeeperAcl.Creator);
        var session = client.SessionId;

        await network.RefuseConnectionsAsync(); // a server that is starting may accept a connection and never answer it
        await server.KillAsync();
        await client.ReachesAsync(ZooKeeperState.Suspended);
        await server.RestartAsync();
        network.AcceptConnections();

        Assert.Equal(1, (await client.SetAsync("/his", new byte[] { 1 }).WaitAsync(Clients.Patience)).Version);
        Assert.Equal(session, client.SessionId);
    }

    [Fact]
    public async Task Server_that_does_not_know_the_password_gets_no_request()
    {
        var heard = new List<OpCode>();
        await using var forged = new ScriptedServer(async connection =>
        {
            await connection.AcceptAsync(Wait.Limit);
            await connection.ReplyAsync(await connection.ReadAsync(),
                body: new JuteWriter().Buffer("""realm="r",nonce="n",algorithm=md5-sess"""u8));
            await connection.ReplyAsync(await connection.ReadAsync(),
                body: new JuteWriter().Buffer("rspauth=00000000000000000000000000000000"u8));
            heard.Add((await connection.ReadAnyAsync()).Operation);
        });

        var refused = await ConnectAsync(forged).FailsAsync(ZooKeeperError.ConnectionLoss);

        Assert.Contains("did not prove that it knows the password", refused.Message, StringComparison.Ordinal);
        Assert.Empty(heard);
    }

    [SkippableFact(typeof(MissingToolException)), Integration]
    public async Task Server_without_users_is_told_apart()
    {
        await using var server = await ZooKeeperServer.StartAsync();
        var options = new ZooKeeperOptions(server.ConnectString) { Time = new SingleAttempt(),
            Credentials = [ZooKeeperCredentials.Sasl("bob", "secret")] };
        Assert.Contains("JAAS", (await ZooKeeperClient.ConnectAsync(options).FailsAsync(ZooKeeperError.ConnectionLoss)).Message,
            StringComparison.Ordinal);
    }

    [Fact]
    public async Task Second_login_is_refused()
    {
        var bob = ZooKeeperCredentials.Sasl("bob", "secret");
        await ZooKeeperClient.ConnectAsync(new ZooKeeperOptions("127.0.0.1:1") { Credentials = [bob, bob] })
            .FailsAsync(ZooKeeperError.BadArguments);
        await using var server = new ScriptedServer(async connection =>
        {
            await connection.AcceptAsync(Wait.Limit);
            await connection.AnswerAllAsync();
        });
        await using var client = await Clients.ConnectAsync(server);
        Assert.Equal(ZooKeeperError.BadArguments, Assert.Throws<ZooKeeperException>(() => client.AddCredentials(bob)).Error);
    }

    private static Task<ZooKeeperClient> ConnectAsync(ScriptedServer server) => Clients.ConnectAsync(
        server, o => o with { Time = new SingleAttempt(), Credentials = [ZooKeeperCredentials.Sasl("bob", "secret")] });
}
