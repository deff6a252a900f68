using System.Reflection;
using Daybook.Plugins;

namespace Daybook.Compatibility.Tests;

/// <summary>The binaries of tests/Releases/StockPlugin.cs, as compiled against each release that has plugins.</summary>
public sealed class ReleasedPluginTests
{
    public static TheoryData<string> Releases =>
    [
        .. Directory.EnumerateDirectories(Checkout.PathOf("tests", "Releases")).Select(folder => Path.GetFileName(folder))
            .Where(release => Directory.Exists(PluginsOf(release))),
    ];

    [Theory, MemberData(nameof(Releases))]
    public async Task Plugin_loads_unchanged_and_handles_commands(string release)
    {
        await using var book = await new DaybookBuilder().UseMemory().AddPlugins(PluginsOf(release)).OpenAsync();
        ValueTask<Outcome> SendAsync(string name, string json) =>
            book.SendAsync(name, System.Text.Encoding.UTF8.GetBytes(json), new CommandId(Guid.NewGuid()));

        var added = Assert.IsType<Outcome.Accepted>(await SendAsync("Add", """{"item":"nail","count":5}"""));
        Assert.IsType<Outcome.Accepted>(await SendAsync("Move", """{"from":"nail","into":"screw","count":3}"""));
        var refused = Assert.IsType<Outcome.Rejected>(await SendAsync("Move", """{"from":"nail","into":"screw","count":3}"""));

        Assert.Equal("too-few", refused.Reason);
        await book.Projections.WaitForAsync("shelves", added.Position);
    }

    [Fact]
    public void First_plugin_is_older_than_this_version_and_its_range_ends_before_it()
    {
        var folder = Path.Combine(PluginsOf("0.1.0"), "stock");
        var references = Assembly.Load(File.ReadAllBytes(Path.Combine(folder, "Stock.dll"))).GetReferencedAssemblies();

        Assert.Equal(new Version(0, 1, 0, 0), references.Single(reference => reference.Name == "Daybook.Abstractions").Version);
        Assert.Contains("\"[0.1,0.2)\"", File.ReadAllText(Path.Combine(folder, "plugin.json")), StringComparison.Ordinal);
    }

    private static string PluginsOf(string release) => Checkout.PathOf("tests", "Releases", release, "api", "plugins");
}
