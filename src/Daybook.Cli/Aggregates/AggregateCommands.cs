using System.CommandLine;
using System.Text.Json;
using Daybook.Cli.Books;
using Daybook.Cli.Removals;
using Daybook.Cli.Reports;
using Daybook.Cli.Views;

namespace Daybook.Cli.Aggregates;

/// <summary><c>daybook aggregates</c>: states as they were at any version, folded with the code of the application.</summary>
internal static class AggregateCommands
{
    private static readonly JsonSerializerOptions s_indented = new(JsonSerializerDefaults.Web) { WriteIndented = true };

    /// <summary>The states of the named aggregate at some versions; null stands for the latest.</summary>
    private delegate Task<JsonElement[]> StatesAt(long?[] versions);

    /// <param name="variable">Looks up an environment variable.</param>
    public static Command Create(Func<string, string?> variable) => new("aggregates", "Show the states of aggregates, or delete them.")
    {
        Show(variable), AsOfCommand.Create(variable), Diff(variable), DeleteAggregatesCommand.Create(variable),
    };

    public static Option<string?> ApplicationOption() => new("--app") { HelpName = "DLL",
        Description = "The assembly with the state and event types, in its build or publish folder. Not needed for a node." };

    public static async Task PrintAsync<T>(ParseResult words, T value) =>
        await LineWriter.KeepingLayout(words.InvocationConfiguration.Output).WriteLineAsync(JsonSerializer.Serialize(value, s_indented))
            .ConfigureAwait(false);

    private static Command Show(Func<string, string?> variable)
    {
        var version = new Option<long?>("--version") { HelpName = "N",
            Description = "Show the state at this version. Default: the latest. For a time, use 'aggregates as-of'." };
        return Folding(variable, "show", "Print the state of an aggregate as JSON.", [version], async (statesAt, words) =>
        {
            var state = (await statesAt([words.GetValue(version)]).ConfigureAwait(false))[0];
            await PrintAsync(words, state).ConfigureAwait(false);
            return 0;
        });
    }

    private static Command Diff(Func<string, string?> variable)
    {
        var from = new Argument<long>("from") { Description = "The earlier version." };
        var to = new Argument<long?>("to") { Description = "The later version. Default: the latest.",
            Arity = ArgumentArity.ZeroOrOne };
        var report = new Report<JsonChange>((JsonChange change) => $"{change}");
        var command = Folding(variable, "diff", "Compare two versions of an aggregate. Exits with 1 if they differ.",
            [from, to], async (statesAt, words) =>
        {
            var states = await statesAt([words.GetValue(from), words.GetValue(to)]).ConfigureAwait(false);
            var changes = JsonChanges.Between(states[0], states[1]).ToList();
            await report.WriteAsync(words, changes, "No differences found.").ConfigureAwait(false);
            return changes.Count == 0 ? 0 : 1;
        });
        report.AddTo(command);
        return command;
    }

    private static Command Folding(Func<string, string?> variable, string name, string description, Symbol[] more,
        Func<StatesAt, ParseResult, Task<int>> run)
    {
        var (place, tenant) = (new ViewedPlace(variable), new TenantOption());
        var key = new Argument<string>("aggregate") { Description = "The category and key, such as order/42." };
        var application = ApplicationOption();
        var command = new Command(name, description) { key, application };
        foreach (var argument in more.OfType<Argument>())
            command.Arguments.Add(argument);
        foreach (var option in more.OfType<Option>())
            command.Options.Add(option);
        tenant.AddTo(command);
        return command.Runs(place, async (book, words, token) =>
        {
            var (stream, error) = (tenant.Stream(words, words.GetRequiredValue(key)), words.InvocationConfiguration.Error);
            StatesAt statesAt = versions => book.StatesAsync(stream, versions, words.GetValue(application),
                ApplicationContext.LoadApplication, warning => error.WriteLine($"daybook: {warning}"), token);
            return await run(statesAt, words).ConfigureAwait(false);
        });
    }
}
