namespace Daybook.Core.Features;

/// <summary>Tells a test that waits for the book to settle whether a relay has work left.</summary>
internal static class PendingRows
{
    /// <summary>Rows that wait for an operator do not count: those that are parked, belong to another book or a suspended tenant, or
    /// come after a suspended one in a lane.</summary>
    public static async ValueTask<bool> ExistAsync(BookClient client, OutboxRelay relay, CancellationToken cancellationToken)
    {
        for (var limit = 1; ; limit *= 16)
        {
            var (order, rows) = (new LaneOrder(), 0);
            await foreach (var row in relay.Table.ReadInOrderAsync(limit, cancellationToken).ConfigureAwait(false))
            {
                rows++;
                if (relay.Parked.Contains(row.Key))
                    continue;
                var entry = OutboxEntry.TryParse(row);
                if (entry is not null && await relay.Books.IsForeignAsync(entry, cancellationToken).ConfigureAwait(false))
                    continue;
                var lanes = await RowLanes.OfAsync(client, row.Key, entry, cancellationToken).ConfigureAwait(false);
                if (!order.IsBlocked(lanes) && !client.Models.Tenants.IsSuspended(entry?.ScopeName()))
                    return true;
                order.Block(lanes);
            }
            if (rows < limit)
                return false;
        }
    }
}
