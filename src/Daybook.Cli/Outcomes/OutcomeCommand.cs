using System.CommandLine;
using Daybook.Cli.Reports;
using Daybook.Cli.Views;
using Daybook.Core.Features;

namespace Daybook.Cli.Outcomes;

/// <summary><c>daybook outcome</c>: what became of a command, for somebody who has its id or key from a log or a client.</summary>
internal static class OutcomeCommand
{
    private const string ScopeHint =
        "A text key is scoped to its sender. For an HTTP request, check --user and --tenant; for CommandId.From, check --source.";

    /// <param name="variable">Looks up an environment variable.</param>
    public static Command Create(Func<string, string?> variable)
    {
        var (key, place, report) = (new CommandKey(), new ViewedPlace(variable), new Report<OutcomeReport>(Lines));
        var command = new Command("outcome",
            "Show the outcome, time, type, aggregates and user of a command. Exits with 1 if it is not found.");
        key.AddTo(command);
        place.AddTo(command);
        report.AddTo(command);
        command.SetAction(async (words, token) =>
        {
            var id = key.IdOf(words);
            await using var book = await place.OpenAsync(words, token).ConfigureAwait(false);
            var outcome = await book.QueryAsync<OutcomeReport>(token, ("id", id.ToString())).ConfigureAwait(false);
            if (outcome.Outcome == "unknown" && key.ScopedIdOf(words) is { } scoped
                && await book.QueryAsync<OutcomeReport>(token, ("id", scoped.ToString())).ConfigureAwait(false)
                    is { Outcome: not "unknown" } its)
                (id, outcome) = (scoped, its);
            await report.WriteAsync(words, [outcome]).ConfigureAwait(false);
            var isFound = outcome.Outcome != "unknown";
            if (key.IsDerived(words) && !report.IsJson(words))
                await words.InvocationConfiguration.Output.WriteLineAsync(isFound ? $"The command id is {id}." : ScopeHint)
                    .ConfigureAwait(false);
            return isFound ? 0 : 1;
        });
        return command;
    }

    private static IEnumerable<string> Lines(IReadOnlyCollection<OutcomeReport> outcomes) =>
        outcomes.SelectMany(outcome => OutcomeText.Facts(outcome).Prepend(OutcomeText.Sentence(outcome)));
}
