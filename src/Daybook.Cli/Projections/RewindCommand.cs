using System.CommandLine;
using System.Globalization;
using Daybook.Cli.Nodes;
using Daybook.Cli.Views;
using Daybook.Core.Operations;

namespace Daybook.Cli.Projections;

/// <summary><c>daybook reactions rewind</c>: gives a paused reaction events again.</summary>
internal sealed class RewindCommand(NodePlace node)
{
    private readonly Argument<string> _name = new("name") { Description = "The reaction." };
    private readonly Option<DateTimeOffset?> _since = TimeOption.Create("--since", "Repeat the events from this time on.");
    private readonly Option<string?> _position = new("--position")
    {
        HelpName = "POSITION", Description = "Repeat the event at this position, such as 2@57, and all later ones in every partition.",
    };
    private readonly Option<bool> _unhandled = new("--include-unhandled")
    {
        Description = "Also deliver skipped events, those of dropped dead letters, and those from before the reaction's start.",
    };
    private readonly Option<bool> _dryRun = new("--dry-run") { Description = "Count the events to repeat, and change nothing." };
    private readonly Confirmation _confirmation = new();

    /// <param name="variable">Looks up an environment variable.</param>
    public static Command Create(Func<string, string?> variable) => new RewindCommand(new NodePlace(variable)).Create();

    private Command Create()
    {
        var command = new Command("rewind", "Move a paused reaction back, so that it gets events again when you resume it.")
        {
            _name, _since, _position, _unhandled, _dryRun, _confirmation.Option,
        };
        node.AddTo(command);
        command.SetAction(RunAsync);
        return command;
    }

    private async Task RunAsync(ParseResult words, CancellationToken cancellationToken)
    {
        var output = words.InvocationConfiguration.Output;
        var name = BookOperations.NameOfReaction(words.GetRequiredValue(_name));
        var since = words.GetValue(_since)?.ToString("O", CultureInfo.InvariantCulture);
        var order = new RewindOrder(name, since, words.GetValue(_position)) { IncludeUnhandled = words.GetValue(_unhandled) };
        if ((order.Since is null) == (order.Position is null))
            throw new DaybookException(
                ErrorCode.InvalidArgument, $"Specify where '{name}' starts again, with either --since or --position.");
        await using var book = node.Connect(words);
        var preview = await book.RewindAsync(order with { DryRun = true }, cancellationToken).ConfigureAwait(false);
        await output.WriteLineAsync(preview.Note).ConfigureAwait(false);
        if (words.GetValue(_dryRun))
        {
            await output.WriteLineAsync("This was a dry run. Nothing was changed.").ConfigureAwait(false);
            return;
        }
        BookOperations.RequirePaused(await book.PausesAsync(cancellationToken).ConfigureAwait(false), name);
        await _confirmation.RequireAsync(words, "The rewind",
            "Its commands keep their one effect. Everything else that it does is repeated. Type 'rewind' to confirm:", "rewind")
            .ConfigureAwait(false);
        var done = await book.RewindAsync(order with { Events = preview.Events }, cancellationToken).ConfigureAwait(false);
        await output.WriteLineAsync(done.Note).ConfigureAwait(false);
    }
}
