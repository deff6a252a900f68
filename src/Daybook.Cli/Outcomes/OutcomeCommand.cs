using System.CommandLine;
using Daybook.Cli.Reports;
using Daybook.Cli.Views;
using Daybook.Core.Operations;

namespace Daybook.Cli.Outcomes;

/// <summary><c>daybook outcome</c>: what became of a command, for somebody who has its id or key from a log or a client.</summary>
internal static class OutcomeCommand
{
    private const string ScopeHint =
        "A text key is scoped to its sender. For an HTTP request, check --user and --tenant; for CommandId.From, check --source.";

    /// <param name="variable">Looks up an environment variable.</param>
    public static Command Create(Func<string, string?> variable)
    {
        var (key, place, report) = (new CommandKey(), new ViewedPlace(variable), new Report<OutcomeReport>(Text));
        var command = new Command("outcome", "Show the outcome of a command. Exits with 1 if the command is not found.");
        key.AddTo(command);
        place.AddTo(command);
        report.AddTo(command);
        command.SetAction(async (words, token) =>
        {
            var id = key.IdOf(words);
            await using var book = await place.OpenAsync(words, token).ConfigureAwait(false);
            var outcome = await book.QueryAsync<OutcomeReport>(token, ("id", id.ToString())).ConfigureAwait(false);
            await report.WriteAsync(words, [outcome]).ConfigureAwait(false);
            var isFound = outcome.Outcome != "unknown";
            if (key.IsDerived(words) && !report.IsJson(words))
                await words.InvocationConfiguration.Output.WriteLineAsync(isFound ? $"The command id is {id}." : ScopeHint)
                    .ConfigureAwait(false);
            return isFound ? 0 : 1;
        });
        return command;
    }

    private static string Text(OutcomeReport outcome) => outcome.Outcome switch
    {
        "accepted" => $"Accepted at position {outcome.Position}; its aggregate has version {outcome.Version}.",
        "rejected" => $"Rejected: {outcome.Reason}{(outcome.Detail is { } detail ? $" ({detail})" : "")}.",
        "conflict" => $"Conflict: stream '{outcome.Stream}' had version {outcome.Version}, not the expected one.",
        "inDoubt" => $"In doubt: {outcome.Reason}",
        _ => $"Unknown: command {outcome.Command} was not found. It was never decided, or it is older than the command retention. " +
            "If it was sent in a tenant's scope, pass --scope.",
    };
}
