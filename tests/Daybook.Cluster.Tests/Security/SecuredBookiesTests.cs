using System.Net.Security;
using System.Security.Cryptography.X509Certificates;
using Daybook.BookKeeper;
using Daybook.Servers.BookKeeper;
using Daybook.Servers.Debian;
using Daybook.ZooKeeper;

namespace Daybook.Cluster.Tests.Security;

/// <summary>Real bookies that serve only who has a certificate.</summary>
[Integration]
public sealed class SecuredBookiesTests
{
    [SkippableFact(typeof(MissingToolException))]
    public async Task Ledger_is_written_and_read_by_holders_of_a_certificate_and_by_no_other_client()
    {
        await using var cluster = await SecuredCluster.StartAsync(3);
        using var certificate = cluster.Authority.Issue("writer");
        var tls = Tls(cluster, certificate);
        var options = new BookKeeperOptions(new ZooKeeperOptions(cluster.ConnectString)
        {
            Tls = tls, Credentials = [ZooKeeperCredentials.Sasl(SecuredCluster.User, SecuredCluster.Password)], Acl = ZooKeeperAcl.Creator,
        });
        var entry = new byte[300_000];
        await using (var client = await BookKeeperClient.ConnectAsync(options with { Tls = tls }))
        {
            await using var writer = await client.CreateAsync();
            await writer.AppendAsync(entry);
            var reader = await client.RecoverAsync(writer.Id);
            Assert.Equal(entry, (await reader.ReadAsync(new EntryId(0))).Data.ToArray());
        }

        using var another = new TestAuthority();
        using var forged = another.Issue("writer");
        await IsRefusedAsync(cluster, options, "without encrypting the connection");
        await IsRefusedAsync(cluster, options with { Tls = Tls(cluster) }, "RemoteCertificateNotAvailable");
        await IsRefusedAsync(cluster, options with { Tls = Tls(cluster, forged) }, "errors in the certificate chain");
    }

    private static SslClientAuthenticationOptions Tls(SecuredCluster cluster, params X509Certificate2[] certificates) =>
        new() { ClientCertificates = [.. certificates], CertificateChainPolicy = cluster.Authority.Trust };

    private static async Task IsRefusedAsync(SecuredCluster cluster, BookKeeperOptions options, string reason)
    {
        await using var client = await BookKeeperClient.ConnectAsync(options);
        await using var writer = await client.CreateAsync();
        var refused = await Assert.ThrowsAsync<InDoubtException>(() => writer.AppendAsync(new byte[10]));
        Assert.Contains("option Tls", refused.GetBaseException().Message, StringComparison.Ordinal);
        await Wait.UntilAsync(() => cluster.Servers.Bookies.Any(bookie => bookie.Log.Contains(reason, StringComparison.Ordinal)),
            "a bookie logged why it refused the client");
    }
}
