using Daybook.Core.Features;
using Daybook.Core.Log;
using Daybook.Projections;

namespace Daybook.Core.Operations;

/// <summary>Finds the work that an import of a book's export would never do.</summary>
internal static class PendingWork
{
    private static readonly EventAudience s_audience = EventAudience.Default with { SkipsHistory = true };

    /// <returns>A phrase for each finding; none while the book runs, because it then does that work itself.</returns>
    public static async Task<IReadOnlyList<string>> FindAsync(StoredBook book, CancellationToken cancellationToken)
    {
        var registry = ConsumerRegistry.Of(book);
        var reactions = (await registry.ReactionsAsync(cancellationToken).ConfigureAwait(false))
            .Except([TimerWriter.Identity.Name]).Order(StringComparer.Ordinal).ToList();
        var letters = await new LetterStore(book.Coordinator).ListAsync(cancellationToken).ConfigureAwait(false);
        List<string> found = [.. letters.Where(each => each.IsPending && !each.Key.IsOfSubscription).CountBy(each => each.Key.Reaction)
            .Select(each => $"'{each.Key}' has dead letters ({each.Value})")];
        if ((reactions.Count == 0 && found.Count == 0) || await IsRunningAsync(book, cancellationToken).ConfigureAwait(false))
            return [];
        foreach (var reaction in reactions)
        {
            var isOfTimers = reaction == FailedTimers.Id.Name;
            if (await UnreadEvents.ExistAsync(book, partition => new(registry.ProgressOfAsync(reaction, partition, cancellationToken)),
                isOfTimers ? TimerBodies.HasFailed : s_audience.Gets, cancellationToken).ConfigureAwait(false))
                found.Add(isOfTimers ? "timers have failed" : $"'{new ProjectionId(reaction, 1).PlainName}' has unhandled events");
        }
        return found;
    }

    private static ValueTask<bool> IsRunningAsync(StoredBook book, CancellationToken cancellationToken) =>
        book.ReadJournalsAsync(cancellationToken).AnyAsync(
            async (journal, token) => await book.HolderOfAsync(journal.Partition, token).ConfigureAwait(false) is not null,
            cancellationToken);
}
