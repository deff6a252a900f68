using Daybook.Orleans.Partitions;

namespace Daybook.Orleans.Routing;

/// <summary>Asks several silos for their book at once, so that one that is broken, silent or misconfigured fails no client.</summary>
internal static class Descriptions
{
    /// <summary>Returns the first description of the known book, or of any if none is known. Another book is returned only after all
    /// silos have responded or failed. If all fail, it throws the error of one.</summary>
    public static async Task<BookDescription> FirstAsync<TSilo>(
        IEnumerable<TSilo> silos, Func<TSilo, Task<BookDescription>> describe, Guid? known)
    {
        var (other, failure) = (default(BookDescription?), default(Exception));
        await foreach (var asked in Task.WhenEach(silos.Select(TryAsync)).ConfigureAwait(false))
        {
            var (described, error) = await asked.ConfigureAwait(false);
            if (described is { } found && (known is null || found.Book == known))
                return found;
            (other, failure) = (other ?? described, failure ?? error);
        }
        return other ?? throw failure ?? new OrleansException("No active silo hosts the book. Call OnSilos in at least one silo.");

        async Task<(BookDescription? Described, Exception? Error)> TryAsync(TSilo silo)
        {
            try
            {
                return (await describe(silo).ConfigureAwait(false), null);
            }
            catch (Exception e) when (e is not OutOfMemoryException)
            {
                return (null, e);
            }
        }
    }
}
