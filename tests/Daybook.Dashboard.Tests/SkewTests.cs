using System.Text.Json;
using Daybook.Core.Log;
using static Daybook.Cli.Tests.InProcessTool;

namespace Daybook.Dashboard.Tests;

/// <summary>How the commands are distributed over the partitions, as the page gets it.</summary>
public sealed class SkewTests
{
    private static readonly PartitionMap s_map = new(4, PlacementRule.ByKeyPrefix(':'));

    [Fact]
    public async Task Book_and_partitions_report_the_skew_and_the_crossing_share()
    {
        await using var shop = await StartSkewedAsync();

        var distribution = (await shop.GetAsync("api/overview")).GetProperty("distribution");
        var rows = (await shop.GetAsync("api/partitions")).GetProperty("rows").EnumerateArray();

        Assert.Equal("prefix :", distribution.GetProperty("placement").GetString());
        Assert.Equal(2, distribution.GetProperty("busiest").GetInt32());
        Assert.Equal((3, 0.25), LoadOf(distribution));
        Assert.Equal([(1, 0), (0, null), (3, 0.333), (0, null)], rows.Select(LoadOf));
        Assert.Equal((3, 0.333), LoadOf(await shop.GetAsync("api/partitions/2")));
    }

    [Fact]
    public async Task Tool_shows_the_rule_of_a_node()
    {
        await using var shop = await RunningShop.StartAsync(configure: book => book.UsePlacement(s_map.Rule));

        var (_, output) = await ToolAsync("status", "--book", $"{shop.Address}");

        Assert.Contains("Placement rule: prefix :", output, StringComparison.Ordinal);
    }

    /// <summary>Partition 2 gets six commands, of which two cross, and partition 0 gets two.</summary>
    internal static async Task<RunningShop> StartSkewedAsync()
    {
        var shop = await RunningShop.StartAsync(configure: book => book.UsePlacement(s_map.Rule));
        var (busy, quiet) = (GroupIn(2), GroupIn(0));
        await Wait.UntilAsync(async () => await TotalAsync() is { ValueKind: JsonValueKind.Object }, "all owners were measured");
        foreach (var item in new[] { $"{busy}:ink", $"{busy}:pen", $"{quiet}:ink", $"{quiet}:pen" })
            await shop.SendAsync(new Order(item, 20));
        foreach (var to in new[] { $"{busy}:pen", $"{busy}:pen", $"{quiet}:ink", $"{quiet}:pen" })
            Assert.IsType<Outcome.Accepted>(await shop.SendAsync(new Move($"{busy}:ink", to, 1)));
        await Wait.UntilAsync(async () => Figure(await TotalAsync(), "crossing") == 0.25, "all commands were counted");
        return shop;

        async Task<JsonElement> TotalAsync() => (await shop.GetAsync("api/overview")).GetProperty("distribution").GetProperty("load");
    }

    private static int GroupIn(int partition) =>
        Enumerable.Range(0, 100).First(group => s_map.Of(new StreamId($"stock/{group}:ink")).Value == partition);

    private static (double? Skew, double? Crossing) LoadOf(JsonElement report) =>
        (Figure(report.GetProperty("load"), "skew"), Figure(report.GetProperty("load"), "crossing"));

    private static double? Figure(JsonElement load, string name) =>
        load.GetProperty(name) is { ValueKind: JsonValueKind.Number } figure ? Math.Round(figure.GetDouble(), 3) : null;
}
