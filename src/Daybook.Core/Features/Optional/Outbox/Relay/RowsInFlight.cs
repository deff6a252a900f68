using System.Collections.Concurrent;
using Daybook.Core.Log;
using Daybook.Outboxes;
using Daybook.Scheduling;

namespace Daybook.Core.Features;

/// <summary>A row that is being sent, or waits for those ahead of it. Its task never throws.</summary>
internal sealed record RowInFlight(string Key, string? Tenant, long Weight, ulong[] Lanes, DateTimeOffset At, Task<RowResult> Sending);

/// <summary>The rows that a relay has in memory. It limits their size, and how many are sent at once. Only the relay's job calls it.
/// </summary>
internal sealed class RowsInFlight(Book book, string outbox, long room, TimeProvider clock)
{
    public const int MostPerTenant = 64;

    private const int LeastWeight = 4096;

    private static readonly TimeSpan s_slow = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan s_longestAttempt = TimeSpan.FromMinutes(2);

    private readonly Dictionary<string, RowInFlight> _rows = [];
    private readonly ConcurrentDictionary<string, bool> _slow = new();
    private readonly TenantShares _shares = new(room);
    private readonly Dictionary<string, AsyncLock> _ofTenants = [];
    private readonly AsyncLock _ofAll = new(book.Scheduler, 4 * MostPerTenant);

    public IReadOnlyDictionary<string, RowInFlight> Rows => _rows;

    public bool HasRoom => _shares.HasRoom;

    /// <summary>The outbox's dead letters; null if they must be listed again before a row starts.</summary>
    public HashSet<LetterKey>? Letters { get; set; }

    public string? Slowness => _slow.Keys.Order(StringComparer.Ordinal).FirstOrDefault() is { } key
        ? $"The command of the row '{key}' has no outcome yet. Check its partition, behaviors and preparation."
        : null;

    /// <returns>Null if its lanes or its tenant have no room.</returns>
    public async ValueTask<RowInFlight?> TryStartAsync(
        OutboxRow row, OutboxEntry entry, ulong[] lanes, LaneOrder order, CancellationToken stop)
    {
        Letters ??= await ListLettersAsync(stop).ConfigureAwait(false);
        var (tenant, weight) = (entry.ScopeName(), Math.Max(LeastWeight, row.Content.Length));
        if (order.IsFull(lanes) || !_shares.TryTake(tenant, weight))
            return null;
        var places = _ofTenants.GetValueOrDefault(tenant ?? "") ?? (_ofTenants[tenant ?? ""] = new(book.Scheduler, MostPerTenant));
        var sending = SendAsync(row.Key, entry, order.TakeLast(lanes), places, Letters, stop);
        order.Add(lanes, sending);
        return _rows[row.Key] = new(row.Key, tenant, weight, lanes, entry.At, sending);
    }

    public void Remove(RowInFlight row)
    {
        _rows.Remove(row.Key);
        _slow.TryRemove(row.Key, out _);
        _shares.Release(row.Tenant, row.Weight);
        if (row.Tenant is { } tenant && !_shares.IsUsedBy(tenant))
            _ofTenants.Remove(tenant);
    }

    private async ValueTask<HashSet<LetterKey>> ListLettersAsync(CancellationToken stop)
    {
        var all = await new LetterStore(book.Storage.Value!.Coordinator).ListAsync(stop).ConfigureAwait(false);
        return [.. all.Where(each => each.Exists && each.Key.Reaction == OutboxLetters.Reaction).Select(each => each.Key)];
    }

    private async Task<RowResult> SendAsync(
        string key, OutboxEntry entry, List<Task<RowResult>> ahead, AsyncLock places, HashSet<LetterKey> letters, CancellationToken stop)
    {
        try
        {
            foreach (var earlier in ahead)
            {
                // Several rows may wait for this one, and all but the first would continue on the thread pool.
                if ((await earlier.WaitAsync(stop).ConfigureAwait(false)).State is RowState.Skipped or RowState.Failed)
                    return new(RowState.Skipped);
            }
            await book.Scheduler.YieldAsync().ConfigureAwait(false);
            using var place = await places.EnterAsync(stop).ConfigureAwait(false);
            return await AttemptAsync(key, entry, letters, stop).ConfigureAwait(false);
        }
        catch (Exception e)
        {
            return new(RowState.Failed, $"The row '{key}' cannot be sent yet. {ExceptionText.Of(e)}");
        }
    }

    /// <summary>A slow command gives up its shared place, so that tenants whose commands hang do not stop the others.</summary>
    private async ValueTask<RowResult> AttemptAsync(string key, OutboxEntry entry, HashSet<LetterKey> letters, CancellationToken stop)
    {
        using var place = await _ofAll.EnterAsync(stop).ConfigureAwait(false);
        using var late = new CancellationTokenSource(s_longestAttempt, clock);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(late.Token, stop);
        var delivery = new RowDelivery(book, outbox, key, entry).RunAsync(letters, either.Token);
        await ((Task)delivery).WaitAsync(s_slow, clock, stop).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        place.Dispose();
        if (!delivery.IsCompleted)
            _slow[key] = true;
        return await delivery.WaitAsync(either.Token).ConfigureAwait(false);
    }
}
