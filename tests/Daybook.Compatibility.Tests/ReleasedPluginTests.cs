using Daybook.Plugins;

namespace Daybook.Compatibility.Tests;

/// <summary>The binaries of tests/Releases/StockPlugin.cs, as compiled against earlier releases.</summary>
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
    public async Task Plugin_that_uses_a_removed_member_is_refused_with_the_remedy()
    {
        var folder = Checkout.PathOf("tests", "Releases", "0.6.0", "outdated-plugin");

        var refusal = await Assert.ThrowsAsync<DaybookException>(
            async () => await new DaybookBuilder().UseMemory().AddPlugins(folder).OpenAsync());

        Assert.Equal(ErrorCode.InvalidArgument, refusal.Code);
        Assert.Contains("no longer has: a constructor of KeyedByAttribute, Decision.Emit, TransactionId.get_Home.",
            refusal.Message, StringComparison.Ordinal);
        Assert.Contains("'daybook plugins record replace FOLDER'", refusal.Message, StringComparison.Ordinal);
    }

    private static string PluginsOf(string release) => Checkout.PathOf("tests", "Releases", release, "api", "plugins");
}
