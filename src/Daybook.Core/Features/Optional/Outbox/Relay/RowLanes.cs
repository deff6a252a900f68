namespace Daybook.Core.Features;

/// <summary>Rows that share a lane are sent in order. A row's lanes are hashes of its transaction, its aggregates and its id.</summary>
internal static class RowLanes
{
    /// <param name="client">The book.</param>
    /// <param name="key">The row's key.</param>
    /// <param name="entry">Its content; null if that cannot be read.</param>
    /// <param name="cancellationToken">Stops waiting for the key store.</param>
    public static async ValueTask<ulong[]> OfAsync(BookClient client, string key, OutboxEntry? entry, CancellationToken cancellationToken)
    {
        List<string> names = [OutboxKey.BatchOf(key)];
        if (entry is not null)
        {
            names.Add(entry.Stream);
            names.AddRange(entry.Others ?? await OthersAsync(client, entry, cancellationToken).ConfigureAwait(false));
            if (entry.IsIdGiven)
                names.Add($"{entry.Id}");
        }
        return [.. names.Select(name => HashMix.Text(name)).Distinct()];
    }

    /// <summary>Below level 0.5.0, a row records only its first aggregate.</summary>
    private static async ValueTask<string[]> OthersAsync(BookClient client, OutboxEntry entry, CancellationToken cancellationToken)
    {
        try
        {
            var command = await OutboxBodies.ReadAsync(client.Models.Now, entry, cancellationToken).ConfigureAwait(false);
            return OutboxBodies.OthersOf(command.Unprepared(new(entry.Id), entry.Scope()));
        }
        catch (Exception e) when (!TransientErrors.Is(e))
        {
            return []; // sending it reports the error
        }
    }
}
