using Daybook.Jobs;
using Daybook.Outboxes;

namespace Daybook.Core.Features;

/// <summary>
/// Reads the table from its start, in one snapshot, and starts the rows that can be sent. A snapshot that has a row also has all that was
/// committed before that row was queued, so no row overtakes an earlier one of its lanes.
/// </summary>
internal sealed class RelayPass(Book book, OutboxRelay relay, long number)
{
    private readonly LaneOrder _order = new();
    private bool _hasMoving;

    public List<Task> Started { get; } = [];

    /// <summary>How many rows it has read.</summary>
    public int Rows { get; private set; }

    /// <summary>How many of them are not in flight.</summary>
    public int Left { get; private set; }

    /// <summary>How many of those come before the first row in flight.</summary>
    public int Leading { get; private set; }

    /// <summary>Whether it has reached the end of the table.</summary>
    public bool IsComplete { get; private set; }

    public DateTimeOffset? Oldest { get; private set; }

    /// <summary>Describes a row that this book cannot send.</summary>
    public string? Error { get; private set; }

    public async ValueTask RunAsync(int limit, Action<string> found, CancellationToken stop)
    {
        await foreach (var row in relay.Table.ReadInOrderAsync(limit, stop).ConfigureAwait(false))
        {
            Job.Heartbeat();
            found(row.Key);
            Rows++;
            if (await VisitAsync(row, stop).ConfigureAwait(false))
                _hasMoving = true;
            else
                (Left, Leading) = (Left + 1, _hasMoving ? Leading : Leading + 1);
            if (!relay.InFlight.HasRoom)
                return;
        }
        IsComplete = Rows < limit;
    }

    /// <returns>Whether the row is in flight.</returns>
    private async ValueTask<bool> VisitAsync(OutboxRow row, CancellationToken stop)
    {
        var isHeld = relay.Failed.Holds(row.Key, number) | relay.Parked.Holds(row.Key, number);
        if (relay.InFlight.Rows.TryGetValue(row.Key, out var known))
        {
            Oldest ??= known.At;
            _order.Add(known.Lanes, known.Sending);
            return true;
        }
        var isParked = relay.Parked.Contains(row.Key);
        if (isParked && isHeld && Oldest is not null)
            return false;
        var entry = Parse(row);
        Oldest ??= entry?.At;
        if (entry is not null && await relay.Books.IsForeignAsync(entry, stop).ConfigureAwait(false))
        {
            Error ??= OutboxBooks.Describe(row.Key, entry);
            return false;
        }
        var lanes = isParked ? [] : await RowLanes.OfAsync(book.Client, row.Key, entry, stop).ConfigureAwait(false);
        if (entry is null || isHeld || _order.IsBlocked(lanes) || book.Client.Models.Tenants.IsSuspended(entry.ScopeName())
            || await relay.InFlight.TryStartAsync(row, entry, lanes, _order, stop).ConfigureAwait(false) is not { } started)
        {
            _order.Block(lanes);
            return false;
        }
        Started.Add(started.Sending);
        return true;
    }

    private OutboxEntry? Parse(OutboxRow row)
    {
        try
        {
            return OutboxEntry.Parse(row.Content);
        }
        catch (DaybookException e)
        {
            Error ??= $"The row '{row.Key}' cannot be sent yet. {e.Message}";
            return null;
        }
    }
}
