using System.Security.Cryptography;
using Daybook.Servers;

namespace Daybook.Cli.Tests;

public sealed class PluginCommandsTests : IDisposable
{
    private readonly TemporaryFolder _folder = new();

    public PluginCommandsTests()
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        File.WriteAllText(_folder["key.pem"], key.ExportECPrivateKeyPem());
        File.WriteAllText(_folder["public.pem"], key.ExportSubjectPublicKeyInfoPem());
        Directory.CreateDirectory(_folder["stock"]);
        File.WriteAllText(_folder["stock/plugin.json"], "{}");
    }

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task Folder_is_signed()
    {
        Assert.Equal((0, ""), await ToolAsync("plugins", "sign", _folder["stock"], "--key", _folder["key.pem"]));
        Assert.Equal(
            $"{Convert.ToHexStringLower(SHA256.HashData("{}"u8))}  plugin.json\n",
            await File.ReadAllTextAsync(_folder["stock/plugin.sha256"]));
        Assert.True(File.Exists(_folder["stock/plugin.sha256.sig"]));
    }

    [Theory]
    [InlineData("stock", "public.pem", "cannot be signed")]
    [InlineData("stock", "stock/plugin.json", "must be an unencrypted EC key")]
    [InlineData("stock", "other.pem", "other.pem")]
    [InlineData(".", "key.pem", "no plugin.json")]
    [InlineData("other", "key.pem", "other")]
    public async Task What_cannot_be_signed_is_refused_with_the_reason(string plugin, string key, string why)
    {
        var (code, error) = await ToolAsync("plugins", "sign", _folder[plugin], "--key", _folder[key]);
        Assert.Equal(2, code);
        Assert.Contains(why, error, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Lacking_words_are_named()
    {
        Assert.Contains("--key", (await ToolAsync("plugins", "sign", _folder["stock"])).Error, StringComparison.Ordinal);
        Assert.Contains("'sign'", (await ToolAsync("plugins", "sign", "--key", _folder["key.pem"])).Error, StringComparison.Ordinal);
    }

    private static async Task<(int Code, string Error)> ToolAsync(params string[] words)
    {
        using var output = new StringWriter();
        using var error = new StringWriter();
        return (await DaybookTool.RunAsync(words, _ => null, output, error), error.ToString());
    }
}
