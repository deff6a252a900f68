using System.Text.Json;
using Daybook.Embedded;
using Daybook.Servers;
using static Daybook.Cli.Tests.InProcessTool;

namespace Daybook.Cli.Tests;

public sealed class StatusCommandTests : IDisposable
{
    private readonly TemporaryFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task Partitions_of_a_closed_book_are_shown_as_a_table_and_as_json()
    {
        await using (var book = await new DaybookBuilder().UseEmbedded(_folder["book"]).Configure(o => o.Partitions = 2).OpenAsync())
        {
            for (var i = 0; i < 30; i++)
                await book.Streams.AppendAsync(new StreamId($"a/{i}"), ExpectedVersion.Any,
                    new[] { new EventData("counted", "1"u8.ToArray()) }, new CommandId(Guid.NewGuid()));
        }
        var (code, table) = await ToolAsync("status", "--book", _folder["book"]);
        Assert.Equal((0, 3), (code, table.Split('\n', StringSplitOptions.RemoveEmptyEntries).Length));
        var partitions = JsonDocument.Parse(
            (await ToolAsync("status", "--book", _folder["book"], "--json")).Output).RootElement.EnumerateArray().ToArray();
        Assert.Equal([0, 1], partitions.Select(each => each.GetProperty("partition").GetInt32()));
        Assert.Equal(30, partitions.Sum(each => each.GetProperty("next").GetInt64() - each.GetProperty("first").GetInt64()));
    }

    [Theory]
    [InlineData("Placement rule: tenant except acme", "status")]
    [InlineData("\"placement\": \"tenant except acme\"", "status", "--json")]
    [InlineData("ok     placement: The book has 8 partitions and the placement rule 'tenant except acme'.", "doctor")]
    public async Task Placement_rule_is_shown(string expected, params string[] words)
    {
        var builder = new DaybookBuilder().UseEmbedded(_folder["book"]).UsePlacement(PlacementRule.ByTenant("acme"));
        await (await builder.OpenAsync()).DisposeAsync();

        var (code, output) = await ToolAsync([.. words, "--book", _folder["book"]]);

        Assert.Equal(0, code);
        Assert.Contains(expected, output, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Book_without_its_coordination_records_is_not_taken_for_a_wrong_folder()
    {
        await (await new DaybookBuilder().UseEmbedded(_folder["book"]).OpenAsync()).DisposeAsync();
        Directory.Delete(_folder["book/coordination"], recursive: true);
        var (code, output) = await ToolAsync("status", "--book", _folder["book"]);
        Assert.Equal(2, code);
        Assert.Contains("'daybook doctor'", output, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("Option '--book' is required", new string[0])]
    [InlineData("is not a valid book location", new[] { "--book", "ftp://a" })]
    [InlineData("or a node as http://", new[] { "--book", "localhost:5080" })]
    [InlineData("holds no book", new[] { "--book", "nowhere" })]
    public async Task What_names_no_book_is_refused(string expected, string[] words)
    {
        var (code, output) = await ToolAsync(["status", .. words]);
        Assert.Equal(2, code);
        Assert.Contains(expected, output, StringComparison.Ordinal);
    }
}
