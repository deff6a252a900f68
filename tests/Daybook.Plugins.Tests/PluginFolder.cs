using System.Text.Json;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;

namespace Daybook.Plugins.Tests;

/// <summary>A folder of plugins that are compiled for a test.</summary>
internal sealed class PluginFolder : IDisposable
{
    private static readonly string[] s_host = ((string)AppContext.GetData("TRUSTED_PLATFORM_ASSEMBLIES")!).Split(Path.PathSeparator);
    private static readonly MetadataReference[] s_references = [.. s_host.DistinctBy(Path.GetFileName).Select(
        path => MetadataReference.CreateFromFile(path))];
    private readonly TemporaryFolder _folder = new();

    public string Root => _folder.Path;

    /// <summary>Writes a plugin, in place of the one of that name.</summary>
    public void Write(
        string name, string version, string code, string daybook = "0.1", string? assembly = null, params string[] requires) => Write(
        name, new { name, version, daybook, assembly = assembly ?? $"{name}.dll", entryType = "Plugin.Entry", requires },
        Compile(name, code));

    public void Write(string name, object manifest, byte[] assembly)
    {
        var folder = Directory.CreateDirectory(Path.Combine(Root, name)).FullName;
        File.WriteAllText(Path.Combine(folder, "plugin.json"), JsonSerializer.Serialize(manifest));
        File.WriteAllBytes(Path.Combine(folder, $"{name}.dll"), assembly);
    }

    /// <summary>The manifest of version 1.0, with further lists.</summary>
    public static object Manifest(string name, params ReadOnlySpan<(string Field, string[] Values)> more)
    {
        var manifest = new Dictionary<string, object>
        {
            ["name"] = name, ["version"] = "1.0", ["daybook"] = "0.1", ["assembly"] = $"{name}.dll", ["entryType"] = "Plugin.Entry",
        };
        foreach (var (field, values) in more)
            manifest.Add(field, values);
        return manifest;
    }

    public void Dispose() => _folder.Dispose();

    public static byte[] Compile(string name, string code, params MetadataReference[] more) => Emit(name, code, [.. s_references, .. more]);

    /// <summary>Compiles the plugin <c>other</c> against another <c>Daybook.Abstractions</c> than the host's.</summary>
    public static byte[] CompileAgainst(MetadataReference contracts, string code) =>
        Emit("other", code, [contracts, MetadataReference.CreateFromFile(typeof(object).Assembly.Location)]);

    private static byte[] Emit(string name, string code, MetadataReference[] references)
    {
        const string Usings = "global using System; global using Daybook; global using Daybook.Plugins;";
        var compilation = CSharpCompilation.Create(
            name, [CSharpSyntaxTree.ParseText(Usings), CSharpSyntaxTree.ParseText(code)], references,
            new CSharpCompilationOptions(OutputKind.DynamicallyLinkedLibrary, nullableContextOptions: NullableContextOptions.Enable));
        using var bytes = new MemoryStream();
        var result = compilation.Emit(bytes);
        Assert.True(result.Success, string.Join('\n', result.Diagnostics));
        return bytes.ToArray();
    }
}
