using System.Text.Json;
using Daybook.Postgres;
using Daybook.Projections;
using Daybook.Reactions;
using Daybook.Servers;
using Daybook.Servers.Debian;
using Daybook.Servers.Postgres;
using Daybook.Servers.Processes;

namespace Daybook.Cli.Tests;

[EventType("counted.v1")]
public sealed record Counted(long Amount);

[Aggregate("counter")]
public sealed record Counter(long Sum)
{
    public static Counter Create(Counted e) => new(e.Amount);

    public Counter Apply(Counted e) => new(Sum + e.Amount);
}

public sealed record Count(string Counter, long Amount);

public static class CountHandlers
{
    public static Decision Handle(Count c, Counter? counter) =>
        counter?.Sum > 1_000_000 ? Decision.Reject("full") : Decision.Emit(new Counted(c.Amount));
}

public sealed record CounterTotal(long Sum);

[Projection("totals")]
public sealed class CounterTotals : IDocumentProjection<CounterTotal>
{
    public IEnumerable<string> KeysOf(ProjectedEvent projected) => [projected.Recorded.Stream.Value];

    public CounterTotal? Apply(string key, CounterTotal? document, ProjectedEvent projected) =>
        new((document?.Sum ?? 0) + ((Counted)projected.Body).Amount);
}

/// <summary>Does nothing, and remembers how far it is.</summary>
[Reaction("watching")]
public sealed class Watching : IReaction
{
    public bool Concerns(ProjectedEvent projected) => true;

    public ValueTask ReactAsync(ReactionContext context, CancellationToken cancellationToken) => default;
}

[Integration]
public sealed class DaybookToolTests
{
    [SkippableFact(typeof(MissingToolException)), Soak]
    public async Task Projection_is_rebuilt_and_verified_from_outside_of_the_book()
    {
        await using var server = await PostgresServer.StartAsync();
        await using var book = await new DaybookBuilder().UseMemory().AddTestHandlers().AddProjection<CounterTotals, CounterTotal>()
            .AddReaction<Watching>()
            .UsePostgresProjections(server.ConnectionString, options => options with { Schema = "counting" }).OpenAsync();
        for (var i = 0; i < 100; i++)
            Assert.IsType<Outcome.Accepted>(await book.SendAsync(new Count($"c{i % 7}", i), new CommandId(Guid.NewGuid())));

        var checkup = await ToolAsync("doctor", "--postgres", server.ConnectionString);
        Assert.True(checkup.ExitCode == 0 && checkup.Output.StartsWith("ok     PostgreSQL: version ", StringComparison.Ordinal),
            checkup.Output);
        var unreachable = await ToolAsync("doctor", "--postgres", "Host=127.0.0.1;Port=1;Timeout=1");
        Assert.True(unreachable.ExitCode == 1 && unreachable.Output.StartsWith("wrong  PostgreSQL: ", StringComparison.Ordinal),
            unreachable.Output);
        var rebuilt = await ToolAsync("projections", "rebuild", "totals", "--postgres", server.ConnectionString, "--schema", "counting");
        Assert.True(rebuilt.ExitCode == 0, rebuilt.Output);
        var status = await ToolAsync("projections", "status", "--postgres", server.ConnectionString, "--schema", "counting");
        Assert.Matches("totals +1 +2 +yes +8 ", status.Output);
        var runs = await RunsAsync("projections", "status", "totals", "--postgres", server.ConnectionString, "--schema", "counting");
        Assert.Equal([false, true], runs.OrderBy(run => run.GetProperty("build").GetInt32())
            .Select(run => run.GetProperty("isCurrent").GetBoolean()).Distinct());
        await Wait.UntilAsync(
            async () => (await RunsAsync("reactions", "list", "--postgres", server.ConnectionString, "--schema", "counting"))
                .Sum(run => run.GetProperty("next").GetInt64()) >= 100, "the reaction has seen all events");
        var verified = await ToolAsync("projections", "verify", "totals", "--postgres", server.ConnectionString, "--schema", "counting");
        Assert.True(verified.ExitCode == 0, verified.Output);
        Assert.Equal(Enumerable.Range(0, 100).Sum(),
            await book.ReadModel<CounterTotal>().QueryAsync().Select(row => row.Value.Sum).SumAsync());
    }

    [Theory]
    [InlineData("frobnicate", "frobnicate")]
    [InlineData("backups", "--help")]
    [InlineData("projections status", "Specify the read model database")]
    [InlineData("projections status --postgres", "--postgres")]
    [InlineData("projections frobnicate --postgres Host=127.0.0.1", "frobnicate")]
    [InlineData("projections status --postgres Host=127.0.0.1 --schema 1x", "Schema")]
    [InlineData("projections status --postgres Host=127.0.0.1 --schema 1x", "(InvalidArgument)")]
    public async Task What_cannot_be_followed_is_named(string line, string message)
    {
        var (code, _, error) = await RunAsync(line.Split(' '), _ => null);
        Assert.Equal(2, code);
        Assert.Contains(message, error, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Usage_names_every_command()
    {
        var (code, output, _) = await RunAsync([], _ => null);
        Assert.Equal(0, code);
        Assert.Contains("daybook [command]", output, StringComparison.Ordinal);
        Assert.All(["doctor", "repair", "import", "export", "plugins", "projections"],
            command => Assert.Contains($"  {command} ", output, StringComparison.Ordinal));

        (code, output, _) = await RunAsync(["projections", "--help"], _ => null);
        Assert.Equal(0, code);
        string[] verbs = ["status", "rebuild", "switch", "back", "drop", "verify", "skip", "retry", "unpark", "accept"];
        Assert.All(verbs, verb => Assert.Contains($"  {verb} ", output, StringComparison.Ordinal));
    }

    private static async Task<(int Code, string Output, string Error)> RunAsync(string[] args, Func<string, string?> variable)
    {
        using var output = new StringWriter();
        using var error = new StringWriter();
        var code = await DaybookTool.RunAsync(args, variable, output, error);
        return (code, output.ToString(), error.ToString());
    }

    private static async Task<JsonElement[]> RunsAsync(params string[] words)
    {
        var (code, output, error) = await RunAsync([.. words, "--json"], _ => null);
        Assert.True(code == 0, error);
        return [.. JsonDocument.Parse(output).RootElement.EnumerateArray()];
    }

    private static Task<ToolRun> ToolAsync(params string[] args) =>
        Tool.RunAsync("dotnet", ["exec", Path.Combine(AppContext.BaseDirectory, "Daybook.Cli.dll"), .. args]);
}
