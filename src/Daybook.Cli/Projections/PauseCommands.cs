using System.CommandLine;
using Daybook.Cli.Books;
using Daybook.Cli.Reports;
using Daybook.Cli.Views;
using Daybook.Core.Operations;

namespace Daybook.Cli.Projections;

/// <summary>The commands <c>pause</c> and <c>resume</c> of projections and reactions, and <c>daybook pauses</c>.</summary>
/// <param name="kind">Names what they apply to, such as <c>projection</c>.</param>
/// <param name="fullName">Returns a consumer's name in the book.</param>
/// <param name="open">Opens the book for a change.</param>
internal sealed class PauseCommands(
    string kind, Func<string, string> fullName, Func<ParseResult, CancellationToken, Task<BookOperations>> open)
{
    private readonly Argument<string> _name = new("name") { Description = $"The {kind}." };

    /// <param name="variable">Looks up an environment variable.</param>
    public static Command List(Func<string, string?> variable)
    {
        var place = new ViewedPlace(variable);
        var report = new Report<PausedConsumer>(
            ("name", each => each.Name), ("since", each => each.Since), ("reason", each => each.Reason));
        var command = new Command("pauses", "List the projections, reactions and outlets that are paused.");
        report.AddTo(command);
        return command.Runs(place, async (book, words, token) =>
        {
            await report.WriteAsync(words, await book.PausesAsync(token).ConfigureAwait(false), "Nothing is paused.").ConfigureAwait(false);
        }, readsAll: false);
    }

    public Command Pause()
    {
        var reason = new Option<string?>("--reason") { HelpName = "TEXT", Description = "Shown in its status; at most 200 characters." };
        var command = new Command("pause", $"Stop a {kind} in all processes until you resume it, even across restarts.") { _name, reason };
        command.SetAction(async (words, token) =>
        {
            var name = fullName(words.GetRequiredValue(_name));
            await using var book = await open(words, token).ConfigureAwait(false);
            if (await book.PauseConsumerAsync(name, words.GetValue(reason), token).ConfigureAwait(false) is { } warning)
                await words.InvocationConfiguration.Error.WriteLineAsync($"Warning: {warning}").ConfigureAwait(false);
            await words.InvocationConfiguration.Output.WriteLineAsync($"'{name}' is paused, and holds back retention until you resume it.")
                .ConfigureAwait(false);
        });
        return command;
    }

    public Command Resume()
    {
        var command = new Command("resume", $"Let a paused {kind} continue where it stopped.") { _name };
        command.SetAction(async (words, token) =>
        {
            var name = fullName(words.GetRequiredValue(_name));
            await using var book = await open(words, token).ConfigureAwait(false);
            await book.ResumeConsumerAsync(name, token).ConfigureAwait(false);
            await words.InvocationConfiguration.Output.WriteLineAsync($"'{name}' is resumed.").ConfigureAwait(false);
        });
        return command;
    }
}
