using Daybook.Servers;

namespace Daybook.Repository.Tests.Examples;

/// <summary>The plugin <c>stock</c>, built from the code and the manifest in the page on plugins.</summary>
internal static class ExamplePlugin
{
    internal static void Publish(TemporaryFolder folder, string manual, ExampleAssemblies assemblies)
    {
        var path = Path.Combine(manual, "docs/build/plugins.md");
        var page = File.ReadAllText(File.Exists(path) ? path : Path.Combine(manual, "docs", "plugins.md")); // its place up to 0.3.0
        Directory.CreateDirectory(folder["plugins/stock"]);
        folder.Write("plugins/stock/plugin.json",
            page.Split('\n').Single(line => line.Contains("\"entryType\":", StringComparison.Ordinal)));
        using var file = File.Create(folder["plugins/stock/Stock.dll"]);
        var plugin = assemblies.Compile(PageCode.BlocksIn(page).First(), hasSilos: false).WithAssemblyName("Stock");
        Assert.Empty(PageCode.Errors(plugin.Emit(file).Diagnostics));
    }
}
