using System.Text.Json;
using Daybook.Embedded;
using Daybook.Servers;
using static Daybook.Cli.Tests.InProcessTool;

namespace Daybook.Cli.Tests;

/// <summary>The commands that look at streams, events, commands and states, on one closed book.</summary>
public sealed class LookingTests(LookingTests.ClosedBook closed) : IClassFixture<LookingTests.ClosedBook>
{
    private static readonly string s_application = typeof(LookingTests).Assembly.Location;

    [Fact]
    public async Task Streams_are_listed_by_name()
    {
        var (code, table) = await ToolAsync("streams", "list", "--book", closed.Folder);
        Assert.Equal(
            [("purse/ada", "3"), ("purse/bob", "1")],
            Lines(table)[1..].Select(line => line.Split(' ', StringSplitOptions.RemoveEmptyEntries)).Select(cells => (cells[0], cells[1])));
        Assert.Equal(0, code);
        var one = JsonDocument.Parse((await ToolAsync("streams", "list", "purse/b", "--book", closed.Folder, "--json")).Output).RootElement;
        Assert.Equal("purse/bob", Assert.Single(one.EnumerateArray()).GetProperty("stream").GetString());
    }

    [Fact]
    public async Task Stream_is_read_from_a_version_or_its_end()
    {
        Assert.Equal(["1", "2", "3"], Versions(await ToolAsync("streams", "read", "purse/ada", "--book", closed.Folder, "--json")));
        Assert.Equal(["2", "3"],
            Versions(await ToolAsync("streams", "read", "purse/ada", "--from", "2", "--book", closed.Folder, "--json")));
        Assert.Equal(["3"], Versions(await ToolAsync("streams", "read", "purse/ada", "--last", "1", "--book", closed.Folder, "--json")));
        var (_, text) = await ToolAsync("streams", "read", "purse/ada", "--book", closed.Folder);
        Assert.Contains("purse/ada@1  cli.put  {\"purse\":\"ada\",\"amount\":5}", text, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(4, "--type", "cli.put")]
    [InlineData(3, "--stream", "purse/ada")]
    [InlineData(1, "--text", "\"amount\":6")]
    [InlineData(2, "--limit", "2")]
    [InlineData(4, "--since", "2020-01-01T00:00:00Z")]
    [InlineData(0, "--before", "2020-01-01T00:00:00Z")]
    [InlineData(0, "--correlation", "none")]
    public async Task Events_are_found_by_conditions(int expected, string option, string value)
    {
        var (code, output, _) = await SeparatelyAsync("events", "find", option, value, "--book", closed.Folder);
        Assert.Equal((expected == 0 ? 1 : 0, expected), (code, Lines(output).Length));
    }

    [Fact]
    public async Task Last_events_are_shown_in_the_order_of_their_times()
    {
        Assert.Equal(["3", "1"], Versions(await ToolAsync("events", "tail", "--last", "2", "--book", closed.Folder, "--json")));
        Assert.Equal(2, (await ToolAsync("events", "tail", "--follow", "--book", closed.Folder)).Code);
    }

    [Fact]
    public async Task Outcome_of_a_command_is_found_by_its_id()
    {
        Assert.Contains("its aggregate has version 3", (await ToolAsync("outcome", $"{closed.Last.Value}", "--book", closed.Folder)).Output,
            StringComparison.Ordinal);
        Assert.Contains("Rejected: empty", (await ToolAsync("outcome", $"{closed.Refused.Value}", "--book", closed.Folder)).Output,
            StringComparison.Ordinal);
        Assert.Equal(1, (await ToolAsync("outcome", $"{Guid.NewGuid()}", "--book", closed.Folder)).Code);
    }

    [Theory]
    [InlineData(0, "Rejected: empty", "put-0 --source till")]
    [InlineData(0, "has version 1", "0b9f3a52-7c1e-4f0a-9d55-3f6d1b1f7a10 --source till --sent-at 2026-01-02T03:04:05Z")]
    [InlineData(1, "was not found", "put-0 --source till --scope north")]
    [InlineData(2, "cannot be combined with --tenant", "put-0 --scope north --tenant north")]
    [InlineData(1, "check --user and --tenant", "put-0")]
    [InlineData(2, "cannot be combined with --source", "put-0 --source till --tenant north")]
    [InlineData(2, "--sent-at requires --source", "put-0 --sent-at 2026-01-02")]
    public async Task Outcome_of_a_command_is_found_by_its_text_key(int expected, string text, string key)
    {
        var (code, output) = await ToolAsync(["outcome", .. key.Split(' '), "--book", closed.Folder]);
        Assert.Equal(expected, code);
        Assert.Contains(text, output, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(0, "streams list cart/", "No streams found with the prefix 'cart/'.")]
    [InlineData(1, "streams read purse/eve", "No events found in stream 'purse/eve'.")]
    [InlineData(1, "events find --type none", "No events found.")]
    [InlineData(1, "events find --type none --json", "No events found.")]
    [InlineData(0, "events tail --type none", "No events found.")]
    [InlineData(0, "export --type none", "No events found.")]
    [InlineData(0, "transactions list", "No in-doubt transactions found.")]
    [InlineData(0, "dead-letters list", "No dead letters found.")]
    public async Task Empty_result_is_reported_on_standard_error(int code, string line, string message) =>
        Assert.Equal((code, "", message), await SeparatelyAsync([.. line.Split(' '), "--book", closed.Folder]));

    [Fact]
    public async Task Empty_list_is_an_empty_array_in_JSON() =>
        Assert.Equal((0, "[]", ""), await SeparatelyAsync("streams", "list", "cart/", "--json", "--book", closed.Folder));

    [Fact]
    public async Task State_is_shown_at_any_version()
    {
        string[] place = ["--book", closed.Folder, "--app", s_application];
        Assert.Contains("\"balance\": 18", (await ToolAsync(["aggregates", "show", "purse/ada", .. place])).Output,
            StringComparison.Ordinal);
        Assert.Contains("\"balance\": 11", (await ToolAsync(["aggregates", "show", "purse/ada", "--version", "2", .. place])).Output,
            StringComparison.Ordinal);
        var changed = await ToolAsync(["aggregates", "diff", "purse/ada", "1", .. place]);
        Assert.Equal(["balance: 5 -> 18", "puts[1]: - -> 6", "puts[2]: - -> 7"], Lines(changed.Output));
        Assert.Equal(1, changed.Code);
        Assert.Equal((0, "", "No differences found."), await SeparatelyAsync(["aggregates", "diff", "purse/ada", "2", "2", .. place]));
    }

    [Theory]
    [InlineData("has the versions 1 to 3", "purse/ada", "--version", "4")]
    [InlineData("There is no stream 'purse/eve'", "purse/eve", "--version", "1")]
    [InlineData("has no aggregate for the stream 'cart/1'", "cart/1", "--version", "1")]
    [InlineData("There is no assembly", "purse/ada", "--app", "nowhere.dll")]
    public async Task State_that_cannot_be_made_is_refused(string expected, string aggregate, string option, string value)
    {
        string[] application = option == "--app" ? [] : ["--app", s_application];
        var (code, output) = await ToolAsync(["aggregates", "show", aggregate, option, value, "--book", closed.Folder, .. application]);
        Assert.Equal(2, code);
        Assert.Contains(expected, output, StringComparison.Ordinal);
    }

    private static async Task<(int Code, string Output, string Error)> SeparatelyAsync(params string[] words)
    {
        using var output = new StringWriter();
        using var error = new StringWriter();
        return (await DaybookTool.RunAsync(words, _ => null, output, error), output.ToString().TrimEnd(), error.ToString().TrimEnd());
    }

    private static string[] Lines(string output) => output.Split(Environment.NewLine, StringSplitOptions.RemoveEmptyEntries);

    private static IEnumerable<string> Versions((int Code, string Output) run) =>
        Lines(run.Output).Select(line => JsonDocument.Parse(line).RootElement.GetProperty("version").ToString());

    public sealed class ClosedBook : IAsyncLifetime
    {
        private readonly TemporaryFolder _folder = new();

        public string Folder => _folder["book"];

        internal CommandId Last { get; } = new(Guid.NewGuid());

        internal CommandId Refused { get; } = CommandId.From("till", "put-0");

        public async Task InitializeAsync()
        {
            await using var book = await new DaybookBuilder().UseEmbedded(Folder).Configure(o => o.Partitions = 4)
                .AddHandlers(typeof(PurseHandlers)).OpenAsync();
            await book.SendAsync(new Put("ada", 5), new CommandId(Guid.NewGuid()));
            await book.SendAsync(new Put("ada", 6), new CommandId(Guid.NewGuid()));
            await book.SendAsync(new Put("ada", 7), Last);
            await book.SendAsync(new Put("bob", 1),
                CommandId.From("till", "0b9f3a52-7c1e-4f0a-9d55-3f6d1b1f7a10", new DateTimeOffset(2026, 1, 2, 3, 4, 5, TimeSpan.Zero)));
            await book.SendAsync(new Put("bob", 0), Refused);
        }

        public Task DisposeAsync()
        {
            _folder.Dispose();
            return Task.CompletedTask;
        }
    }
}

public sealed record Put(string Purse, int Amount);

[EventType("cli.put")]
public sealed record WasPut(string Purse, int Amount);

public sealed record Purse(int Balance, IReadOnlyList<int> Puts)
{
    public static Purse Create(WasPut e) => new(e.Amount, [e.Amount]);

    public Purse Apply(WasPut e) => new(Balance + e.Amount, [.. Puts, e.Amount]);
}

public static class PurseHandlers
{
    public static Decision Handle(Put command, Purse? purse) =>
        command.Amount > 0 ? Decision.Emit(new WasPut(command.Purse, command.Amount)) : Decision.Reject("empty");
}
