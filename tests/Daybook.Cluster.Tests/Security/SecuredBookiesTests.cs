using System.Net.Security;
using System.Security.Cryptography.X509Certificates;
using Daybook.BookKeeper;
using Daybook.Cluster.Tests.Books;
using Daybook.Cluster.Tests.Support;
using Daybook.Embedded;
using Daybook.Servers.BookKeeper;
using Daybook.Servers.Debian;
using Daybook.Servers.Processes;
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

    [SkippableFact(typeof(MissingToolException)), Soak]
    public async Task Tool_reaches_the_cluster_with_its_options_and_names_what_is_wrong_with_them()
    {
        await using var cluster = await SecuredCluster.StartAsync(3);
        using var folder = new TemporaryFolder();
        var (place, load) = (cluster.Servers.Place, new PassingLoad(seed: 7));
        await using (var book = await new DaybookBuilder().AddHandlers(typeof(PurseHandlers)).UseEmbedded(folder["book"]).OpenAsync())
            await load.SendAsync(book, 10);
        string[] tls = ["--certificate", folder.Write("tool.pem", cluster.Authority.IssuePem("tool")),
            "--authority", folder.Write("authority.pem", cluster.Authority.Certificate.ExportCertificatePem())];
        string[] login = ["--zk-login", folder.Write("login", $"\uFEFF{SecuredCluster.User}:{SecuredCluster.Password}\r\n")];
        var all = $"@{folder.Write("cluster.rsp", string.Join('\n', [.. tls, .. login]))}";

        await Tools.ExpectAsync(0, "doctor", "--book", place, all);
        await Tools.ExpectAsync(0, "promote", "--book", folder["book"], "--to", place, all);
        await Tools.ExpectAsync(0, "ledgers", "replicate", "--book", place, all);
        await Tools.ExpectAsync(0, "repartition", "--book", place, "--to", $"{place}/two", "--partitions", "2", all);
        Assert.Equal(20, (await Tools.ExpectAsync(0, "export", "--book", $"{place}/two", all)).Count('\n'));

        Assert.Contains("no BookKeeper cluster under /other",
            await Tools.ExpectAsync(2, "status", "--book", place, "--ledgers-root", "/other", all), StringComparison.Ordinal);
        Assert.Contains("Unauthorized", await Tools.ExpectAsync(2, ["status", "--book", place, .. tls]), StringComparison.Ordinal);
        Assert.Contains("wrong  leases, records and ledgers",
            await Tools.ExpectAsync(1, "doctor", "--book", place, "--tls", "zookeeper", all), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("--zk-login", "bank:s3cret", "The file for --zk-login cannot be used: it does not exist")]
    [InlineData("--zk-scheme", "digest", "--zk-scheme needs --zk-login")]
    public async Task Option_that_cannot_be_used_is_refused_without_repeating_a_secret(string option, string value, string expected)
    {
        using var ports = new FreePorts();
        var output = await Tools.ExpectAsync(2, "status", "--book", $"zookeeper://127.0.0.1:{ports.Take()}", option, value);
        Assert.Contains(expected, output, StringComparison.Ordinal);
        Assert.DoesNotContain("s3cret", output, StringComparison.Ordinal);
    }

    [Fact]
    public void Every_command_that_takes_a_cluster_has_the_options_to_reach_it()
    {
        var commands = Cli.DaybookTool.Create(_ => null, null).Subcommands.SelectMany(each => each.Subcommands.Append(each))
            .Where(each => each.Options.Any(option => option.Description?.Contains("zookeeper://", StringComparison.Ordinal) == true));
        Assert.NotEmpty(commands);
        Assert.All(commands, command => Assert.Contains(command.Options, option => option.Name == "--zk-login"));
    }

    private static SslClientAuthenticationOptions Tls(SecuredCluster cluster, params X509Certificate2[] certificates) =>
        new() { ClientCertificates = [.. certificates], CertificateChainPolicy = cluster.Authority.Trust };

    private static async Task IsRefusedAsync(SecuredCluster cluster, BookKeeperOptions options, string reason)
    {
        await using var client = await BookKeeperClient.ConnectAsync(options);
        await using var writer = await client.CreateAsync();
        var refused = await Assert.ThrowsAsync<InDoubtException>(() => writer.AppendAsync(new byte[10]));
        Assert.Contains("option Tls", refused.GetBaseException().Message, StringComparison.Ordinal);
        Assert.Equal(options.Tls is not null, refused.Message.Contains("rejected this client's TLS connection", StringComparison.Ordinal));
        await Wait.UntilAsync(() => cluster.Servers.Bookies.Any(bookie => bookie.Log.Contains(reason, StringComparison.Ordinal)),
            "a bookie logged why it refused the client");
    }
}
