using System.Net;
using System.Net.Sockets;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using Daybook.Cli.Importing;
using Daybook.Files;
using Daybook.Servers;
using static Daybook.Cli.Tests.InProcessTool;

namespace Daybook.Cli.Tests;

/// <summary>Files that users write, as editors and shells save them.</summary>
public sealed class UserFileTests : IDisposable
{
    private const string Map = "{\r\n\t\"events\": { \"paid\": \"gebühr.v1\", }, // renamed\r\n\t\"streams\": {}\r\n}\r\n";

    private readonly TemporaryFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Theory]
    [InlineData("utf-8")]
    [InlineData("utf-16")]
    [InlineData("utf-16BE")]
    [InlineData("utf-32")]
    [InlineData("utf-32BE")]
    public async Task Mapping_file_is_read_with_and_without_a_byte_order_mark(string encoding)
    {
        foreach (var text in new[] { Map, $"\uFEFF{Map}", $"\uFEFF\uFEFF{Map}\u001A" })
        {
            await File.WriteAllBytesAsync(_folder["map"], Encoding.GetEncoding(encoding).GetBytes(text));
            Assert.Equal("gebühr.v1", (await ImportMap.ReadAsync(_folder["map"])).Events["paid"]);
        }
    }

    [Fact]
    public void File_in_a_code_page_is_refused_instead_of_changing_its_names()
    {
        var refused = Assert.Throws<DaybookException>(() => TextFile.Decode(Encoding.Latin1.GetBytes("gebühr"), "map.json"));
        Assert.Equal("The file 'map.json' is not valid UTF-8 at byte 3. Save it as UTF-8.", refused.Message);
    }

    [Fact]
    public async Task Password_in_a_code_page_is_refused_before_anything_is_sent()
    {
        await File.WriteAllBytesAsync(_folder["login"], Encoding.Latin1.GetBytes("ann:gebühr"));
        using var server = new TcpListener(IPAddress.Loopback, 0);
        server.Start();
        var (code, output) = await ToolAsync("status", "--book", $"zookeeper://{server.LocalEndpoint}/a", "--zk-login", _folder["login"]);
        Assert.Equal((2, false), (code, server.Pending()));
        Assert.Contains("is not valid UTF-8 at byte 7", output, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("utf-8", "\uFEFF")]
    [InlineData("utf-16", "\uFEFF")]
    [InlineData("utf-16BE", "")]
    [InlineData("iso-8859-1", "friendlyName: Müller\r\n")]
    public async Task Joined_PEM_files_keep_all_their_certificates(string encoding, string before)
    {
        using var authority = new TestAuthority();
        var part = $"{before}{authority.Certificate.ExportCertificatePem().ReplaceLineEndings("\r\n")}\r\n";
        await File.WriteAllBytesAsync(_folder["pem"], Encoding.GetEncoding(encoding).GetBytes($"{part}{part}\u001A"));
        var read = new X509Certificate2Collection();
        read.ImportFromPem(TextFile.ReadPem(_folder["pem"]));
        Assert.Equal(2, read.Count);
    }

    [Theory]
    [InlineData("utf-8", "Gebühr 1")]
    [InlineData("utf-16", "Gebühr 1")]
    [InlineData("iso-8859-1", "Save it as UTF-8")]
    public async Task File_of_options_is_read_like_the_others(string encoding, string expected)
    {
        var text = $"# the book\r\n\r\n--book \"{_folder["Gebühr 1"]}\"\r\n";
        await File.WriteAllBytesAsync(_folder["inner"], Encoding.GetEncoding(encoding).GetBytes(text));
        var (_, output) = await ToolAsync("status", $"@{_folder.Write("outer", $"\uFEFF@{_folder["inner"]}")}");
        Assert.Contains(expected, output, StringComparison.Ordinal);
    }

    [Fact]
    public async Task File_of_options_that_includes_itself_is_refused()
    {
        var (code, output) = await ToolAsync("status", $"@{_folder.Write("loop", $"@{_folder["loop"]}")}");
        Assert.Equal(2, code);
        Assert.Contains("includes itself", output, StringComparison.Ordinal);
    }
}
