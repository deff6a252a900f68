using System.Security.Cryptography;
using System.Text;

namespace Daybook.Plugins.Tests;

/// <summary>A host that demands signatures loads what was signed by a key that it knows, byte for byte.</summary>
public sealed class SignatureTests : IDisposable
{
    private static readonly byte[] s_stock = PluginFolder.Compile("stock", Stock.First);
    private readonly PluginFolder _folder = new();
    private readonly ECDsa _key = ECDsa.Create(ECCurve.NamedCurves.nistP256);

    public SignatureTests()
    {
        _folder.Write("stock", PluginFolder.Manifest("stock"), s_stock);
        Directory.CreateDirectory(PathOf("texts"));
        File.WriteAllText(PathOf("texts/about"), "counts items");
    }

    public void Dispose()
    {
        _key.Dispose();
        _folder.Dispose();
    }

    [Fact]
    public async Task Signed_plugin_serves()
    {
        Sign(_key);
        using var other = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        await using var book = await OpenAsync(other, _key);
        Assert.IsType<Outcome.Accepted>(await book.AddAsync("nail", 1));
    }

    [Fact]
    public async Task Files_that_Finder_and_Explorer_add_do_not_break_the_signature()
    {
        Sign(_key);
        foreach (var file in new[] { ".DS_Store", "._stock.dll", "texts/Thumbs.db", "desktop.ini" })
            File.WriteAllText(PathOf(file), "added");
        Directory.CreateDirectory(PathOf("../__MACOSX"));
        await using var book = await OpenAsync(_key);
        Assert.IsType<Outcome.Accepted>(await book.AddAsync("nail", 1));
    }

    [Fact]
    public async Task Assembly_is_found_in_any_case_and_can_be_deleted_while_it_serves()
    {
        File.Move(PathOf("stock.dll"), PathOf("STOCK.DLL"));
        Sign(_key);
        await using var book = await OpenAsync(_key);
        Directory.Delete(PathOf(""), recursive: true);
        Assert.IsType<Outcome.Accepted>(await book.AddAsync("nail", 1));
    }

    [SkippableFact]
    public Task Assemblies_whose_names_differ_only_in_case_are_refused() => IsRefusedAsync("differ only in case", () =>
    {
        Skip.If(File.Exists(PathOf("Stock.dll")), "This file system ignores case.");
        File.Copy(PathOf("stock.dll"), PathOf("Stock.dll"));
        Sign(_key);
    });

    [Theory]
    [InlineData("utf-8")]
    [InlineData("utf-16")]
    public async Task Manifest_and_list_that_were_written_on_Windows_serve(string name)
    {
        var encoding = Encoding.GetEncoding(name);
        File.WriteAllText(PathOf("plugin.json"), $"// stock\r\n{File.ReadAllText(PathOf("plugin.json"))[..^1]},\r\n}}\r\n", encoding);
        PluginSignature.Sign(PathOf("."), $"\uFEFF{_key.ExportPkcs8PrivateKeyPem().ReplaceLineEndings("\r\n")}");
        var lines = File.ReadAllLines(PathOf("plugin.sha256")).Select(line => $"{line[..64].ToUpperInvariant()} *{line[66..]}\r\n");
        File.WriteAllText(PathOf("plugin.sha256"), string.Concat(lines), encoding);
        File.WriteAllBytes(PathOf("plugin.sha256.sig"),
            _key.SignData(File.ReadAllBytes(PathOf("plugin.sha256")), HashAlgorithmName.SHA256, DSASignatureFormat.Rfc3279DerSequence));

        await using var book = await OpenAsync(_key);

        Assert.IsType<Outcome.Accepted>(await book.AddAsync("nail", 1));
    }

    [Fact]
    public Task Plugin_without_a_signature_is_refused() => IsRefusedAsync("not signed", () => { });

    [Fact]
    public Task Signature_by_an_unknown_key_is_refused() => IsRefusedAsync("key that this host does not know", () =>
    {
        using var other = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        Sign(other);
    });

    [Fact]
    public Task Signature_that_is_none_is_refused() => IsRefusedAsync("key that this host does not know", () =>
    {
        Sign(_key);
        File.WriteAllBytes(PathOf("plugin.sha256.sig"), [1, 2, 3]);
    });

    [Fact]
    public Task List_that_was_changed_is_refused() => IsRefusedAsync("'plugin.sha256' was changed", () =>
    {
        Sign(_key);
        File.AppendAllText(PathOf("plugin.sha256"), "\n");
    });

    [Theory]
    [InlineData("plugin.json")]
    [InlineData("stock.dll")]
    [InlineData("texts/about")]
    public Task File_that_was_changed_is_refused(string file) => IsRefusedAsync($"'{file}' was changed", () =>
    {
        Sign(_key);
        File.AppendAllText(PathOf(file), " ");
    });

    [Fact]
    public Task File_that_was_added_is_refused() => IsRefusedAsync("'texts/more' was added", () =>
    {
        Sign(_key);
        File.Copy(PathOf("texts/about"), PathOf("texts/more"));
    });

    [Fact]
    public Task File_that_was_deleted_is_refused() => IsRefusedAsync("'texts/about' was deleted", () =>
    {
        Sign(_key);
        File.Delete(PathOf("texts/about"));
    });

    [Theory]
    [InlineData("secret")]
    [InlineData("")]
    public void Text_that_is_no_key_is_refused(string text) => Assert.Contains("unencrypted EC key", Assert.Throws<DaybookException>(
        () => new PluginOptions().RequireSignature(text)).Message, StringComparison.Ordinal);

    private string PathOf(string file) => Path.Combine(_folder.Root, "stock", file);

    private void Sign(ECDsa key) => PluginSignature.Sign(PathOf("."), key.ExportPkcs8PrivateKeyPem());

    private ValueTask<Book> OpenAsync(params ECDsa[] keys) => new DaybookBuilder().UseMemory().AddPlugins(_folder.Root, o =>
    {
        foreach (var key in keys)
            o.RequireSignature(key.ExportSubjectPublicKeyInfoPem());
    }).OpenAsync();

    private async Task IsRefusedAsync(string why, Action prepare)
    {
        prepare();
        var refused = await Assert.ThrowsAsync<DaybookException>(async () => await OpenAsync(_key));
        Assert.Contains($"'{Path.Combine(_folder.Root, "stock")}'", refused.Message, StringComparison.Ordinal);
        Assert.Contains(why, refused.Message, StringComparison.Ordinal);
    }
}
