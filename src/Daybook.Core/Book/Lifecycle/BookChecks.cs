using Daybook.Core.Features;

namespace Daybook;

/// <summary>Starts the checks that need the owners of a book, and so follow its <see cref="BookAdmission"/>.</summary>
internal static class BookChecks
{
    private static readonly TimeSpan s_longestChecks = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan s_pollInterval = TimeSpan.FromMilliseconds(100);

    /// <summary>The book is about to start. Its checks run once it owns partitions.</summary>
    /// <returns>What a process that owns all partitions waits for before it is ready.</returns>
    public static Func<Task> StartChecks(Book book, BookEngine engine)
    {
        var plan = engine.Plan;
        if (!plan.Seams.IsChecked)
            return () => Task.CompletedTask;
        var checks = engine.Parts.Own(
            OpeningChecks.For(book.Checked, plan.ReadModels.Classes, plan.AllowsMissingKeys, plan.Logger, book.Closing));
        checks.Start(
            plan.Jobs, token => plan.Seams.Network is null ? engine.Router.Owned.WaitAsync(token) : FirstOwnedAsync(book, token));
        return () => checks.WaitAsync(TimeSpan.FromTicks(Math.Min(s_longestChecks.Ticks, plan.Options.OwnershipTimeout.Ticks / 4)));
    }

    /// <summary>A silo has joined its cluster by then, so it can reach the other partitions.</summary>
    private static async Task FirstOwnedAsync(Book book, CancellationToken cancellationToken)
    {
        while (!book.Partitions.Any(partition => partition.IsOwned))
            await book.Scheduler.DelayAsync(s_pollInterval, book.Time, cancellationToken).ConfigureAwait(false);
    }
}
