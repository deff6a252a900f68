using System.Text.Json;
using Daybook.Embedded;
using Daybook.Projections;
using Daybook.Reactions;
using static Daybook.Cli.Tests.InProcessTool;

namespace Daybook.Dashboard.Tests;

/// <summary><c>daybook projections status</c> and <c>reactions list</c> on a node.</summary>
public sealed class ToolStatusTests
{
    [Fact]
    public async Task Status_has_a_row_for_each_name_and_fails_while_one_is_stuck()
    {
        await using var shop = await RunningShop.StartAsync(configure: book => book.AddReaction<Mail>());
        string[] status = ["projections", "status", "--book", $"{shop.Address}"];
        await Wait.UntilAsync(async () => (await ToolAsync([.. status, "--details"])).Output.Split("Running").Length == 13, "all run");
        var (code, output) = await ToolAsync(status);
        Assert.Equal(0, code);
        Assert.Equal(["name", "levels", "reaction:mail", "reaction:refill"], output.TrimEnd().Split('\n').Select(row => row.Split(' ')[0]));

        var position = Assert.IsType<Outcome.Accepted>(await shop.SendAsync(new Order("ink", Mail.Failing))).Position;
        await Wait.UntilAsync(async () => ((code, output) = await ToolAsync(status)).code == 1, "the reaction is stuck");

        Assert.Matches(@"reaction:mail .* Retrying \(1 of 4\)", output);
        Assert.Contains($"reaction:mail, partition {position.Partition}: Retrying at {position}", output, StringComparison.Ordinal);
        Assert.Contains("The mail server is down.", output, StringComparison.Ordinal);
        Assert.Contains($"daybook projections skip reaction:mail {position}", output, StringComparison.Ordinal);
        var json = await ToolAsync([.. status, "--json"]);
        Assert.Equal((1, 12), (json.Code, JsonElement.Parse(json.Output).GetArrayLength()));
        Assert.Equal(1, (await ToolAsync("reactions", "list", "--book", $"{shop.Address}")).Code);
        Assert.Equal(0, (await ToolAsync([.. status, "levels"])).Code);
        Assert.Equal("No plugins are loaded.", (await ToolAsync("plugins", "list", "--book", $"{shop.Address}")).Output.Trim());
    }

    [Fact]
    public async Task Removed_reaction_with_unread_events_fails_the_list_until_it_is_retired()
    {
        using var folder = new TemporaryFolder();
        await (await RunningShop.StartAsync(store: book => book.UseEmbedded(folder.Path).AddReaction<Mail>())).DisposeAsync();
        await using (var shop = await RunningShop.StartAsync(store: book => book.UseEmbedded(folder.Path)))
        {
            await shop.SendAsync(new Order("ink", 1));
            await Wait.UntilAsync(async () => (await ToolAsync("reactions", "list", "--book", $"{shop.Address}")).Code == 1, "it shows");
        }

        var (code, output) = await ToolAsync("reactions", "list", "--book", folder.Path);
        Assert.Equal(1, code);
        Assert.Matches("(?s)reaction:mail .* Abandoned.*daybook reactions retire mail", output);
        Assert.Equal(0, (await ToolAsync("reactions", "retire", "mail", "--book", folder.Path)).Code);
        Assert.Equal(0, (await ToolAsync("reactions", "list", "--book", folder.Path)).Code);
    }

    [Fact]
    public async Task Subscription_is_listed_and_retired_in_a_folder()
    {
        using var folder = new TemporaryFolder();
        await using (var book = await new DaybookBuilder().UseEmbedded(folder.Path).OpenAsync())
        {
            await book.Streams.AppendAsync(
                new StreamId("log/a"), ExpectedVersion.Any, new[] { new EventData("noted", "{}"u8.ToArray()) }, new(Guid.NewGuid()));
            await book.Streams.SubscribeAsync("exports").FirstAsync();
        }

        Assert.Matches("exports +0 +1 +0", (await ToolAsync("subscriptions", "list", "--book", folder.Path)).Output);
        Assert.NotEqual(0, (await ToolAsync("subscriptions", "retire", "export", "--book", folder.Path)).Code);
        Assert.Equal(0, (await ToolAsync("subscriptions", "retire", "exports", "--book", folder.Path)).Code);
        Assert.Equal("No subscriptions found.", (await ToolAsync("subscriptions", "list", "--book", folder.Path)).Output.Trim());
    }

    [Fact]
    public async Task Subscription_with_a_parked_event_fails_the_list_until_it_is_retired_through_the_node()
    {
        await using var shop = await RunningShop.StartWithOperatorAsync();
        await shop.SendAsync(new Order("ink", 1));
        await foreach (var next in shop.Book.Streams.SubscribeAsync("exports").Take(1))
            next.Park("It is poison.");
        string[] node = ["--book", $"{shop.Address}"];

        Assert.Equal(2, (await ToolAsync(["subscriptions", "retire", "exports", .. node])).Code);
        var (code, output) = await ToolAsync(["subscriptions", "list", .. node]);
        Assert.Equal((1, true), (code, output.Contains("has parked events", StringComparison.Ordinal)));
        Assert.Equal(0, (await ToolAsync(["subscriptions", "retire", "exports", "--token", "ada", .. node])).Code);
        Assert.Equal(0, (await ToolAsync(["subscriptions", "list", .. node])).Code);
    }

    [Reaction("mail")]
    private sealed class Mail : IReaction
    {
        public const int Failing = 7;

        public bool Concerns(ProjectedEvent projected) => projected.Body is Ordered { Pieces: Failing };

        public ValueTask ReactAsync(ReactionContext context, CancellationToken cancellationToken) =>
            throw new IOException("The mail server is down.");
    }
}
