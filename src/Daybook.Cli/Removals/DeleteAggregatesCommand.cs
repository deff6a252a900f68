using System.CommandLine;
using Daybook.Cli.Nodes;
using Daybook.Cli.Reports;

namespace Daybook.Cli.Removals;

/// <summary><c>daybook aggregates delete</c>: deletes aggregates for good.</summary>
internal sealed class DeleteAggregatesCommand(NodePlace node)
{
    private static readonly ProgressPrinter s_progress = new("deletion", "Deleting", "Earlier backups still have the events.");

    private readonly Argument<string[]> _streams = new("stream")
    {
        Description = "The streams of the aggregates. Several share one pass over the book.", Arity = ArgumentArity.OneOrMore,
    };
    private readonly Option<string?> _tenant = new("--tenant")
    {
        HelpName = "NAME", Description = "The tenant of the streams, which then have their plain keys.",
    };
    private readonly Option<bool> _dryRun = new("--dry-run") { Description = "Show what would go and stay, and change nothing." };
    private readonly Option<bool> _force = ForceOption.Create();
    private readonly Confirmation _confirmation = new();

    /// <param name="variable">Looks up an environment variable.</param>
    public static Command Create(Func<string, string?> variable) => new DeleteAggregatesCommand(new NodePlace(variable)).Create();

    private Command Create()
    {
        var command = new Command("delete", "Delete aggregates with their events for good. Exits with 1 if that is stuck.")
        {
            _streams, _tenant, _dryRun, _force, _confirmation.Option,
        };
        node.AddTo(command);
        command.SetAction(RunAsync);
        return command;
    }

    private async Task<int> RunAsync(ParseResult words, CancellationToken cancellationToken)
    {
        var output = words.InvocationConfiguration.Output;
        var streams = words.GetRequiredValue(_streams);
        var tenant = words.GetValue(_tenant);
        var force = words.GetValue(_force);
        await using var book = node.Connect(words);
        var report = await book.DeleteAggregatesAsync(streams, tenant, isDryRun: true, force, cancellationToken).ConfigureAwait(false);
        await LineWriter.WriteLinesAsync(output, (report ?? "").Split('\n')).ConfigureAwait(false);
        if (words.GetValue(_dryRun))
        {
            await output.WriteLineAsync("This was a dry run. Nothing was changed.").ConfigureAwait(false);
            return 0;
        }
        await _confirmation.RequireAsync(words, "The deletion", "This cannot be undone. Type 'delete' to confirm:", "delete")
            .ConfigureAwait(false);
        await book.DeleteAggregatesAsync(streams, tenant, isDryRun: false, force, cancellationToken).ConfigureAwait(false);
        return await s_progress.FollowAsync(book.DeletionProgressAsync, output, cancellationToken).ConfigureAwait(false);
    }
}
