namespace Daybook.Core.Log;

/// <summary>Deletes named subscriptions.</summary>
internal static class SubscriptionRemoval
{
    /// <summary>Deletes the records and the progress of the subscriptions whose names begin with a prefix. A name followed by a
    /// dot matches only itself.</summary>
    public static async Task DeleteSubscriptionsAsync(this StoredBook book, string prefix, CancellationToken cancellationToken)
    {
        foreach (var parent in (string[])[BookKeys.Subscriptions, BookKeys.SubscriptionProgress])
        {
            foreach (var key in await book.Coordinator.ListAsync(parent, cancellationToken).ConfigureAwait(false))
            {
                if ($"{key}.".StartsWith($"{parent}/{prefix}", StringComparison.Ordinal))
                    await new CheckRecords(key).ChangeAsync(book.Coordinator, static _ => null, cancellationToken).ConfigureAwait(false);
            }
        }
    }
}
