using System.Text.Json;
using Daybook.Cli;
using Daybook.Cli.Tests;
using Daybook.Core.Log;
using Daybook.Memory;
using Daybook.Plugins;
using Daybook.Projections;
using Daybook.Testing.Faults;
using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.DependencyInjection;

namespace Daybook.Dashboard.Tests;

/// <summary>The tool <c>daybook</c> looks into a book that a process has open, through the dashboard of that process.</summary>
public sealed class ToolTests
{
    [Fact]
    public async Task Node_answers_as_the_folder_does_once_its_process_has_ended()
    {
        await using var shop = await RunningShop.StartAsync();
        var last = new CommandId(Guid.NewGuid());
        for (var i = 0; i < 60; i++)
            await shop.SendAsync(new Order($"item{i % 7}", 2));
        await shop.SendAsync(new Take("item1", 500));
        await shop.SendAsync(new Move("item1", "item2", 1));
        await shop.Book.SendAsync(new Order("item1", 1), last);
        string[][] questions =
        [
            ["streams", "list", "stock/", "--json"],
            ["streams", "read", "stock/item1", "--json"],
            ["streams", "read", "stock/item1", "--from", "2", "--last", "3", "--json"],
            ["streams", "read", "stock/nothing"],
            ["events", "find", "--type", "shop.ordered.v1", "--json"],
            ["events", "tail", "--last", "5", "--json"],
            ["export", "--stream", "stock/item2"],
            ["outcome", $"{last.Value}", "--json"],
            ["outcome", $"{Guid.Empty}"],
            ["transactions", "list", "--json"],
            ["aggregates", "show", "stock/item1", "--version", "3", "--app", typeof(Stock).Assembly.Location],
            ["aggregates", "diff", "stock/item1", "1", "--json", "--app", typeof(Stock).Assembly.Location],
            ["aggregates", "show", "stock/item1", "--version", "99", "--app", typeof(Stock).Assembly.Location],
        ];
        var (open, node) = (new List<string>(), Node(shop));
        foreach (var words in questions)
            open.Add(await ToolAsync([.. words, "--book", node]));
        var status = await RowsAsync("status", "--json", "--book", node);
        Assert.Equal(0, (await RunAsync("leases", "list", "--book", node)).Code);
        Assert.Contains("you can use --book http://", await ToolAsync("status", "--book", shop.Folder), StringComparison.Ordinal);

        await shop.CloseAsync();

        for (var i = 0; i < questions.Length; i++) // only a node has the handlers that name the type of an accepted command
        {
            Assert.Equal(await ToolAsync([.. questions[i], "--book", shop.Folder]),
                open[i].Replace("\"type\": \"Order\"", "\"type\": null", StringComparison.Ordinal));
        }
        Assert.Equal((await RowsAsync("status", "--json", "--book", shop.Folder)).Select(row => row.GetProperty("first").GetInt64()),
            status.Select(row => row.GetProperty("first").GetInt64()));
        Assert.All(status, row =>
            Assert.Contains($"{Environment.ProcessId}", row.GetProperty("owner").GetString(), StringComparison.Ordinal));
        Assert.Contains("No node answers", await ToolAsync("status", "--book", node), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Node_without_TLS_is_named_with_the_reason_why_the_handshake_failed()
    {
        await using var shop = await RunningShop.StartAsync();
        var error = await ToolAsync("status", "--book", $"https://{shop.Address.Authority}");
        Assert.Contains("TLS failed: ", error, StringComparison.Ordinal);
        Assert.DoesNotContain("inner exception", error, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Tail_follows_what_a_node_records()
    {
        await using var shop = await RunningShop.StartAsync();
        await shop.SendAsync(new Order("ink", 1));
        using var stop = new CancellationTokenSource();
        using var output = new StringWriter();
        var lines = TextWriter.Synchronized(output);
        var tail = DaybookTool.RunAsync(["events", "tail", "--follow", "--book", Node(shop)], _ => null, lines, lines,
            cancellationToken: stop.Token);
        await Wait.UntilAsync(() => Text().Contains("stock/ink@1", StringComparison.Ordinal), "the last event was shown");
        await shop.SendAsync(new Order("paper", 1));
        await Wait.UntilAsync(() => Text().Contains("stock/paper@1", StringComparison.Ordinal), "the new event followed");
        await stop.CancelAsync();
        Assert.Equal(130, await tail);

        string Text()
        {
            lock (lines)
                return output.ToString();
        }
    }

    [Fact]
    public async Task Parked_projection_is_found_and_resumed_through_a_node()
    {
        await using var shop = await RunningShop.StartWithOperatorAsync();
        var items = Enumerable.Range(0, 100).Select(i => $"item{i}");
        foreach (var item in items.DistinctBy(item => new PartitionMap(4).Of(StreamId.For("stock", item))))
            await shop.SendAsync(new Order(item, 13));
        string[] place = ["--book", Node(shop), "--token", "ada"];
        var parked = Array.Empty<JsonElement>();
        await Wait.UntilAsync(async () => (parked = await ParkedAsync()).Length == 4, "the projection is parked in all partitions");

        var skipped = await RunAsync(["projections", "skip", "levels", parked[0].GetProperty("parkedAt").GetString()!, .. place]);
        Assert.True(skipped.Code == 0, skipped.Output);
        shop.Superstition.IsHeld = false;
        var retried = await RunAsync(["projections", "unpark", "levels", .. place]);
        Assert.True(retried.Code == 0, retried.Output);

        await Wait.UntilAsync(async () => (await ParkedAsync()).Length == 0 && await SkippedAsync() > 0, "the projection goes on");
        Assert.Equal(1, await SkippedAsync());
        Assert.Equal(["reaction:refill"], (await RowsAsync(["reactions", "list", "--json", .. place]))
            .Select(row => row.GetProperty("name").GetString()).Distinct());
        Assert.Contains("there are: 'levels'", await ToolAsync(["projections", "status", "level", .. place]), StringComparison.Ordinal);

        Task<JsonElement[]> RunsAsync() => RowsAsync(["projections", "status", "levels", "--json", .. place]);

        async Task<int> SkippedAsync() => (await RunsAsync()).Sum(row => row.GetProperty("skipped").GetInt32());

        async Task<JsonElement[]> ParkedAsync() => [.. (await RunsAsync()).Where(row => row.GetProperty("state").GetString() == "Parked")];
    }

    [Fact]
    public async Task Projection_that_was_parked_after_the_last_status_is_resumed()
    {
        await using var shop = await RunningShop.StartWithOperatorAsync();
        var projections = shop.Services.GetRequiredService<IProjections>();
        string[] place = ["--book", Node(shop), "--token", "ada"];
        await RowsAsync(["projections", "status", "levels", "--json", .. place]);
        await shop.SendAsync(new Order("ink", 13));
        await Wait.UntilAsync(() => projections.Status.Any(run => run.State == ProjectionState.Parked), "the projection is parked");
        shop.Superstition.IsHeld = false;

        var retried = await RunAsync(["projections", "unpark", "levels", .. place]);

        Assert.True(retried.Code == 0, retried.Output);
        Assert.DoesNotContain(projections.Status, run => run.State == ProjectionState.Parked);
    }

    [Fact]
    public async Task Transaction_in_doubt_is_shown_and_resolved_by_its_coordinator()
    {
        var (ledgers, asked) = (new FaultyLedgerStore(new MemoryLedgerStore()), new TaskCompletionSource());
        await using var shop = await RunningShop.StartAsync(Users.Add, app =>
        {
            app.Use((context, next) =>
            {
                if (context.Request.Path.Value!.EndsWith("/settle", StringComparison.Ordinal))
                    asked.TrySetResult();
                return next(context);
            });
            app.MapDaybookDashboard(configure: options => options.ActionPolicy = Users.Operators);
        }, configure: book => book.UseLedgers(_ => new(ledgers)));
        for (var i = 0; i < 8; i++)
            await shop.SendAsync(new Order($"item{i}", 9));
        string[] place = ["--book", Node(shop), "--token", "ada"];
        ledgers.Hold();
        var moves = Enumerable.Range(1, 7).Select(i => shop.SendAsync(new Move("item0", $"item{i}", 1))).ToArray();
        var rows = Array.Empty<JsonElement>();
        await Wait.UntilAsync(async () => (rows = await RowsAsync(["transactions", "list", "--json", .. place])).Length > 0,
            "a transaction is in doubt");
        Assert.StartsWith("stock/item", rows[0].GetProperty("streams")[0].GetString(), StringComparison.Ordinal);
        var id = rows[0].GetProperty("transaction").GetString()!;
        Assert.Equal([id], (await RowsAsync(["transactions", "show", id, "--json", .. place]))
            .Select(row => row.GetProperty("transaction").GetString()).Distinct());

        var resolving = RunAsync(["transactions", "resolve", id, .. place]);
        await Task.WhenAny(asked.Task, resolving); // released earlier, the transaction might be over before the tool looks for it
        ledgers.Release();

        Assert.Equal(0, (await resolving).Code);
        Assert.All(await Task.WhenAll(moves), outcome => Assert.IsType<Outcome.Accepted>(outcome));
        Assert.Contains("\"settle\"", (await shop.ActionsAsync())[0], StringComparison.Ordinal);
    }

    [Fact]
    public async Task Quarantined_command_of_a_plugin_is_found_through_a_node()
    {
        await using var shop = await RunningShop.StartAsync(configure: book =>
            book.Setup.AddServices((services, key) => services.AddKeyedSingleton<IPlugins>(key, new FailingPlugin())));
        var (code, output) = await RunAsync("plugins", "list", "--book", Node(shop));
        Assert.Equal(1, code);
        Assert.Matches("stock +1\\.2 +Add, Take +Take: less than nothing", output);
    }

    [Fact]
    public async Task Node_answers_only_those_whom_it_knows()
    {
        await using var shop = await RunningShop.StartAsync(
            builder =>
            {
                Users.Add(builder);
                builder.Services.AddProblemDetails();
            },
            app =>
            {
                app.UseStatusCodePages();
                app.MapDaybookDashboard(configure: options => options.ActionPolicy = Users.Operators).RequireAuthorization();
            });
        // as an application answers that describes all errors
        Assert.Contains("--token or the environment variable DAYBOOK_TOKEN",
            await ToolAsync("status", "--book", Node(shop)), StringComparison.Ordinal);
        Assert.Equal(0, (await RunAsync("status", "--book", Node(shop), "--token", "bob")).Code);
        Assert.Contains("does not allow this",
            await ToolAsync("projections", "retry", "levels", "0", "--book", Node(shop), "--token", "bob"), StringComparison.Ordinal);
        using var output = new StringWriter();
        Assert.Equal(0, await DaybookTool.RunAsync(["status", "--book", Node(shop)], name => name == "DAYBOOK_TOKEN" ? "bob" : null, output,
            output));
    }

    [Theory]
    [InlineData("is a node. Specify a folder", "backup --to backups")]
    [InlineData("is a node. Specify a folder", "ledgers list")]
    [InlineData("is a node. Specify a folder", "doctor")]
    [InlineData("is not a folder", "repair")]
    [InlineData("Specify the read model database with --postgres", "projections verify levels")]
    [InlineData("Set ActionPolicy", "projections retry levels 0")]
    [InlineData("There is no dashboard at", "status /elsewhere")]
    public async Task What_a_node_cannot_answer_is_refused_with_the_place_that_can(string expected, string line)
    {
        await using var shop = await RunningShop.StartAsync();
        var words = line.Split(' ');
        var path = words[^1].StartsWith('/') ? words[^1] : "";
        var (code, output) = await RunAsync([.. words.Where(word => word != path), "--book", Node(shop) + path]);
        Assert.Equal(2, code);
        Assert.Contains(expected, output, StringComparison.Ordinal);
    }

    private static string Node(RunningShop shop) => shop.Address.GetLeftPart(UriPartial.Authority);

    private static async Task<JsonElement[]> RowsAsync(params string[] words) =>
        [.. JsonDocument.Parse(await ToolAsync(words)).RootElement.EnumerateArray()];

    private static async Task<string> ToolAsync(params string[] words) => (await RunAsync(words)).Output;

    private static Task<(int Code, string Output)> RunAsync(params string[] words) => InProcessTool.ToolAsync(words);

    private sealed class FailingPlugin : IPlugins
    {
        public IReadOnlyList<PluginStatus> List { get; } =
            [new("stock", "1.2", ["Add", "Take"], new Dictionary<string, string> { ["Take"] = "less than nothing" }, null, false, [])];

        public ValueTask<PluginStatus> LoadAsync(string name, CancellationToken cancellationToken = default) =>
            throw new NotSupportedException();

        public ValueTask<PluginStatus> RollBackAsync(string name, CancellationToken cancellationToken = default) =>
            throw new NotSupportedException();

        public ValueTask RemoveAsync(string name, CancellationToken cancellationToken = default) => throw new NotSupportedException();

        public void Release(string name) => throw new NotSupportedException();
    }
}
