using Daybook.Core.Features;
using Daybook.Core.Partition;
using Microsoft.Extensions.Logging;

namespace Daybook;

/// <summary>Connects the <see cref="OpeningChecks"/> to a book.</summary>
internal static class CheckedStart
{
    private static readonly TimeSpan s_longest = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan s_look = TimeSpan.FromMilliseconds(100);

    /// <summary>Starts the checks.</summary>
    /// <returns>What the start of a book that is owned as a whole waits for.</returns>
    public static Func<Task> Begin(Book book, BookPlan plan, PartitionRouter router, OwnedParts parts, ILogger logger)
    {
        if (!plan.Seams.IsChecked)
            return () => Task.CompletedTask;
        var checks = parts.Own(OpeningChecks.For(book.Checked, plan.AllowsMissingKeys, logger, book.Closing));
        checks.Start(token => plan.Seams.Network is null ? router.Owned.WaitAsync(token) : FirstOwnedAsync(book, token));
        return () => checks.WaitAsync(TimeSpan.FromTicks(Math.Min(s_longest.Ticks, book.Options.OwnershipTimeout.Ticks / 4)));
    }

    /// <summary>A silo has joined its cluster by then, so it can reach the other partitions.</summary>
    private static async Task FirstOwnedAsync(Book book, CancellationToken cancellationToken)
    {
        while (!book.Partitions.Any(partition => partition.IsOwned))
            await book.Scheduler.DelayAsync(s_look, book.Time, cancellationToken).ConfigureAwait(false);
    }
}
