using System.CommandLine;
using Daybook.Cli.Books;
using Daybook.Cli.Copies;
using Daybook.Cli.Reports;
using Daybook.Cli.Views;
using Daybook.Core.Operations;

namespace Daybook.Cli.Status;

/// <summary><c>daybook status</c>: the owners of the partitions of a book, and how far their journals are. It takes nothing over.</summary>
internal static class StatusCommand
{
    /// <param name="variable">Looks up an environment variable.</param>
    public static Command Create(Func<string, string?> variable)
    {
        var place = new ViewedPlace(variable);
        var report = new Report<PartitionSummary>(
            ("partition", each => each.Partition), ("epoch", each => each.Epoch), ("first record", each => each.First),
            ("next record", each => each.Next),
            ("ledgers", each => each.Ledgers), ("to replay", each => each.Replayed), ("owner", each => each.Owner),
            ("address", each => each.Address));
        var command = new Command("status", "Show the owner, its address and the journal range of each partition, and the placement rule.");
        report.AddTo(command);
        return command.Runs(place, async (book, words, token) =>
        {
            var partitions = await book.PartitionsAsync(withJournals: true, token).ConfigureAwait(false);
            await report.WriteAsync(words, partitions).ConfigureAwait(false);
            if (!report.IsJson(words) && partitions[0].Placement is var rule && rule != PlacementRule.Spread.ToString())
                await words.InvocationConfiguration.Output.WriteLineAsync($"Placement rule: {rule}").ConfigureAwait(false);
            if (await AreSideEffectsOffAsync(book, token).ConfigureAwait(false))
                await words.InvocationConfiguration.Error.WriteLineAsync(SideEffectCommands.AreOff).ConfigureAwait(false);
        }, readsAll: false);
    }

    private static async Task<bool> AreSideEffectsOffAsync(BookOperations book, CancellationToken cancellationToken)
    {
        try
        {
            return await book.AreSideEffectsOffAsync(cancellationToken).ConfigureAwait(false);
        }
        catch (DaybookException)
        {
            return false; // a node of an earlier release, or a client of silos, cannot tell
        }
    }
}
