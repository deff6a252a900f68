using Daybook.Orleans.Silo;
using Daybook.Servers.Debian;
using Daybook.Servers.ZooKeeper;
using Daybook.ZooKeeper;
using Orleans.Connections.Security;
using Orleans.Runtime.Messaging;

namespace Daybook.Orleans.Tests.Security;

/// <summary>A book with everything encrypted and closed to strangers.</summary>
[Integration, Soak]
public sealed class SecuredSilosTests(SharedSecuredSilos shared) : IClassFixture<SharedSecuredSilos>
{
    [SkippableFact(typeof(MissingToolException))]
    public async Task Client_with_certificate_and_password_pays_from_silo_to_silo()
    {
        var silos = await shared.StartedAsync();
        var book = await silos.ConnectAsync(client => client.UseTls(silos.Secure));
        for (var i = 0; i < 20; i++)
        {
            await book.SendAsync(new Fill($"a{i}", 10), CommandId.From("fill", $"{i}"));
            Assert.IsType<Outcome.Accepted>(await book.SendAsync(new Pay($"a{i}", $"b{i}", 4), CommandId.From("pay", $"{i}")));
            Assert.Equal(4, (await book.ReadAsync<Purse>($"b{i}")).State!.Coins);
        }
    }

    [SkippableFact(typeof(MissingToolException))]
    public async Task Client_without_a_certificate_is_refused_and_the_silo_logs_why()
    {
        var silos = await shared.StartedAsync();
        await IsRefusedAsync(silos, client => client.UseTls(WithoutCertificate),
            "Authentication failed The remote certificate was rejected");
        await IsRefusedAsync(silos, _ => { }, "Authentication failed Cannot determine the frame size");

        void WithoutCertificate(TlsOptions options)
        {
            silos.Secure(options);
            (options.LocalCertificate, options.ClientCertificateMode) = (null, RemoteCertificateMode.NoCertificate);
        }
    }

    [SkippableFact(typeof(MissingToolException))]
    public async Task ZooKeeper_refuses_who_lacks_certificate_or_password_and_says_so()
    {
        var options = (await shared.StartedAsync()).ZooKeeper;
        await IsRefusedAsync(options with { Credentials = [ZooKeeperCredentials.Sasl("bank", "guess")] }, ZooKeeperError.AuthFailed,
            "rejected the credentials");
        await IsRefusedAsync(options with { Credentials = [] }, ZooKeeperError.SaslAuthRequired, "the server requires authentication");

        options = options with { Time = new SingleAttempt() };
        var withoutCertificate = options with { Tls = new() { CertificateChainPolicy = options.Tls!.CertificateChainPolicy } };
        await IsRefusedAsync(withoutCertificate, ZooKeeperError.ConnectionLoss, "bad certificate");
        await IsRefusedAsync(options with { Tls = null }, ZooKeeperError.ConnectionLoss, "option Tls");
    }

    [SkippableFact(typeof(MissingToolException))]
    public async Task Every_node_but_those_of_the_server_itself_is_closed_to_the_world()
    {
        var silos = await shared.StartedAsync();
        var book = await silos.ConnectAsync(client => client.UseTls(silos.Secure));
        await book.SendAsync(new Fill("c", 10), CommandId.From("fill", "c"));
        await using var client = await ZooKeeperClient.ConnectAsync(silos.ZooKeeper);

        var (closed, open) = ((List<string>)[], (List<string>)[]);
        await WalkAsync(client, "/", (path, acl) => (acl.Any(entry => entry.Scheme == "world") ? open : closed).Add(path));

        Assert.Equal(["/", "/zookeeper", "/zookeeper/config", "/zookeeper/quota"], open.Order(StringComparer.Ordinal));
        foreach (var part in new[] { "/daybook/leases/", "/daybook/epochs/", "/daybook/records/journals/", "/ledgers/available/",
            "/ledgers/00/", "/orleans/purses/table/silos/" })
            Assert.Contains(closed, path => path.StartsWith(part, StringComparison.Ordinal));
    }

    private static async Task IsRefusedAsync(SecuredSilos silos, Action<IClientBuilder> secure, string logged)
    {
        await Assert.ThrowsAsync<ConnectionFailedException>(() => silos.ConnectAsync(secure));
        await Wait.UntilAsync(() => silos.Log.Lines.Any(line => line.Contains(logged, StringComparison.Ordinal)),
            "a silo logged why it refused the client");
    }

    private static async Task IsRefusedAsync(ZooKeeperOptions options, ZooKeeperError error, string message)
    {
        var refused = await Assert.ThrowsAsync<ZooKeeperException>(async () =>
        {
            await using var client = await ZooKeeperClient.ConnectAsync(options).WaitAsync(TimeSpan.FromMinutes(1));
            await client.GetAsync("/daybook");
        });
        Assert.Equal(error, refused.Error);
        Assert.Contains(message, refused.Message, StringComparison.OrdinalIgnoreCase);
    }

    private static async Task WalkAsync(ZooKeeperClient client, string path, Action<string, IReadOnlyList<ZooKeeperAcl>> visit)
    {
        try
        {
            visit(path, (await client.GetAclAsync(path)).Entries);
            foreach (var child in (await client.ChildrenAsync(path)).Names)
                await WalkAsync(client, $"{path.TrimEnd('/')}/{child}", visit);
        }
        catch (ZooKeeperException gone) when (gone.Error == ZooKeeperError.NoNode)
        {
            // The silos are running, so nodes such as those of leases come and go.
        }
    }
}

/// <summary>The silos of these tests.</summary>
public sealed class SharedSecuredSilos() : SharedServer<SecuredSilos>(SecuredSilos.StartAsync), IAsyncLifetime;
