using Daybook.Servers;

namespace Daybook.Repository.Tests.Examples;

/// <summary>The plugin <c>stock</c>, built from the code and the manifest in the page on plugins.</summary>
internal static class ExamplePlugin
{
    private const string Page = "docs/plugins.md";

    internal static void Publish(TemporaryFolder folder)
    {
        Directory.CreateDirectory(folder["plugins/stock"]);
        folder.Write("plugins/stock/plugin.json",
            Repository.Read(Page).Split('\n').Single(line => line.Contains("\"entryType\":", StringComparison.Ordinal)));
        using var file = File.Create(folder["plugins/stock/Stock.dll"]);
        var plugin = PageCode.Compile(PageCode.Blocks(Page).First(), Generators.All).WithAssemblyName("Stock");
        Assert.Empty(PageCode.Errors(plugin.Emit(file).Diagnostics));
    }
}
