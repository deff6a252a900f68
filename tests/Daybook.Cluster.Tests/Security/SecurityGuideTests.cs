using Daybook.Cluster.Tests.Books;
using Daybook.Cluster.Tests.Support;
using Daybook.Embedded;
using Daybook.Servers.BookKeeper;
using Daybook.Servers.Debian;
using Daybook.Servers.Peers;
using Daybook.Servers.Processes;
using Daybook.Servers.ZooKeeper;

namespace Daybook.Cluster.Tests.Security;

/// <summary>Follows the security guide with ZooKeeper's own server and Java client, which Apache's bookies use.</summary>
[Soak]
public sealed class SecurityGuideTests : IDisposable
{
    private readonly TemporaryFolder _folder = new();
    private readonly FreePorts _ports = new();
    private readonly int _port;

    public SecurityGuideTests() => _port = _ports.Take();

    private string Address => $"127.0.0.1:{_port}";

    private string[] Login => ["--certificate", _folder["host1.pem"], "--authority", _folder["authority.pem"],
        "--zk-login", _folder.Write("login", "bank:s3cret")];

    public void Dispose()
    {
        _folder.Dispose();
        _ports.Dispose();
    }

    [SkippableFact(typeof(MissingToolException))]
    public async Task Java_client_connects_with_the_settings_for_bookies_and_only_the_login_has_access()
    {
        await using var server = await StartAsync(requiresSasl: true);
        (await JavaAsync("bank", Snippet("setAcl /").Split(' '))).Succeeded();
        Assert.NotEqual(0, (await JavaAsync("stranger", "ls", "/")).ExitCode);
        Assert.Contains("Insufficient permission", (await JavaAsync("web", "create", "/a")).Error, StringComparison.Ordinal);

        await using var bookie = await BookieProcess.StartAsync(Address, Login);
        await PromoteAsync();

        foreach (var node in new[] { "/ledgers/available", "/daybook" })
        {
            var acl = (await JavaAsync("bank", "getAcl", node)).Succeeded().Split('\n').Where(line => line.StartsWith('\''));
            Assert.Equal("'sasl,'bank", Assert.Single(acl));
        }
        Assert.Contains("Insufficient permission", (await JavaAsync("web", "ls", "/daybook")).Error, StringComparison.Ordinal);
    }

    [SkippableFact(typeof(MissingToolException))]
    public async Task Certificate_alone_has_no_access_to_the_nodes_of_a_digest_login()
    {
        await using var server = await StartAsync(requiresSasl: false);
        await using var bookie = await BookieProcess.StartAsync(Address, Login[..4]);
        await PromoteAsync("--zk-scheme", "digest");

        await Tools.ExpectAsync(0, ["status", "--book", $"zookeeper://{Address}", .. Login, "--zk-scheme", "digest"]);
        Assert.Contains("Insufficient permission", (await JavaAsync("web", "ls", "/daybook")).Error, StringComparison.Ordinal);
    }

    private async Task PromoteAsync(params string[] options)
    {
        await using (var book = await new DaybookBuilder().AddHandlers(typeof(PurseHandlers)).UseEmbedded(_folder["book"]).OpenAsync())
            await new PassingLoad(seed: 7).SendAsync(book, 2);
        await Tools.ExpectAsync(0,
            ["promote", "--book", _folder["book"], "--to", $"zookeeper://{Address}", "--quorums", "1/1/1", .. Login, .. options]);
    }

    private async Task<ZooKeeperServer> StartAsync(bool requiresSasl)
    {
        await DebianTool.RequireAsync("openssl", "openssl");
        (await Tool.RunAsync("sh", ["-ec", $"cd '{_folder.Path}'\n{Snippet("openssl")}"])).Succeeded();
        var settings = Snippet("secureClientPort").Split('\n').Select(line => line.Split('=')).ToDictionary(s => s[0], s => s[1]);
        (settings["secureClientPort"], settings["secureClientPortAddress"]) = ($"{_port}", "127.0.0.1");
        if (!requiresSasl)
            settings.Remove("sessionRequireClientSASLAuth");
        var users = _folder.Write("jaas.conf", Snippet("Server {"));
        return await ZooKeeperServer.StartAsync(
            new() { Settings = settings, Properties = new Dictionary<string, string> { ["java.security.auth.login.config"] = users } });
    }

    private async Task<ToolRun> JavaAsync(string user, params string[] command)
    {
        _folder.Write("client.conf", Snippet("Client {").Replace("bank", user, StringComparison.Ordinal));
        var options = await Tool.RunAsync("sh", ["-ec", $"{Snippet("BOOKIE_EXTRA_OPTS")}\necho $BOOKIE_EXTRA_OPTS"]);
        return await ZkCli.RunAsync(options.Succeeded().Trim().Split(' '), Address, command);
    }

    private string Snippet(string start) => Checkout.Read("docs", "deploy", "security.md").Split('`', StringSplitOptions.TrimEntries)
        .Single(code => code.StartsWith(start, StringComparison.Ordinal))
        .Replace("/etc/bank", _folder.Path, StringComparison.Ordinal).Replace("10.0.0.1", "127.0.0.1", StringComparison.Ordinal)
        .Replace("…", "s3cret", StringComparison.Ordinal);
}
