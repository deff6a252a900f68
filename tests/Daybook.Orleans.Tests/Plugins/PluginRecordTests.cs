using Daybook.Plugins;
using Daybook.Servers.Fuzzing;

namespace Daybook.Orleans.Tests.Plugins;

/// <summary>The record of the plugins that the silos have agreed on.</summary>
public sealed class PluginRecordTests
{
    [Fact]
    public void Record_that_is_half_full_is_logged_once_for_each_version()
    {
        var log = new LogLines();
        var warning = new PluginRecordWarning(log);
        warning.Observe(RecordOf(100), 1);
        Assert.Empty(log.Lines);

        foreach (var version in (long[])[2, 2, 3])
            warning.Observe(RecordOf(300), version);
        Assert.Equal(2, log.Lines.Count);
        Assert.StartsWith("Warning: The record of the book's 300 plugins", log.Lines[0], StringComparison.Ordinal);
    }

    [Fact]
    public Task Damaged_record_gets_a_named_error() => new Fuzzer(Tier.Size(300, 50_000)) { Mutate = Mutations.OfJson }.RunAsync(
        [(RecordOf(2) with { Proposed = Plugin(7) }).ToBytes()], bytes =>
        {
            var read = AgreedPlugins.Parse(bytes, "plugins");
            foreach (var plugin in (read.Proposed is { } proposed ? read.With(proposed) : read).Serving)
                Assert.All([plugin.Name, plugin.Version, (plugin.Previous ?? plugin).Name], Assert.NotNull);
        });

    private static AgreedPlugins RecordOf(int plugins) => new([.. Enumerable.Range(0, plugins).Select(Plugin)]);

    private static AgreedPlugin Plugin(int number) =>
        new($"plugin{number}", "1.1.0", 1000 + number, new AgreedPlugin($"plugin{number}", "1.0.0", number));
}
