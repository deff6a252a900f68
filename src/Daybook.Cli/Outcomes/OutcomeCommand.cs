using System.CommandLine;
using Daybook.Cli.Reports;
using Daybook.Cli.Views;
using Daybook.Core.Operations;

namespace Daybook.Cli.Outcomes;

/// <summary><c>daybook outcome</c>: what became of a command, for somebody who has its id from a log or a client.</summary>
internal static class OutcomeCommand
{
    /// <param name="variable">Looks up an environment variable.</param>
    public static Command Create(Func<string, string?> variable)
    {
        var (place, report) = (new ViewedPlace(variable), new Report<OutcomeReport>(Text));
        var id = new Argument<Guid>("id") { Description = "The id of the command." };
        var command = new Command("outcome", "Show what became of a command; return 1 if the book does not remember it.") { id };
        place.AddTo(command);
        report.AddTo(command);
        command.SetAction(async (words, token) =>
        {
            await using var book = await place.OpenAsync(words, token).ConfigureAwait(false);
            var outcome = await book.QueryAsync<OutcomeReport>(token, ("id", words.GetValue(id).ToString())).ConfigureAwait(false);
            await report.WriteAsync(words, [outcome]).ConfigureAwait(false);
            return outcome.Outcome == "unknown" ? 1 : 0;
        });
        return command;
    }

    private static string Text(OutcomeReport outcome) => outcome.Outcome switch
    {
        "accepted" => $"Accepted at position {outcome.Position}; its aggregate has version {outcome.Version}.",
        "rejected" => $"Rejected: {outcome.Reason}{(outcome.Detail is { } detail ? $" ({detail})" : "")}.",
        "conflict" => $"Conflict: stream '{outcome.Stream}' had version {outcome.Version}, not the expected one.",
        "inDoubt" => $"In doubt: {outcome.Reason}",
        _ => "Unknown: no partition remembers the command. It was never decided, or more commands than the book remembers came after it.",
    };
}
