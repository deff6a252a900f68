using System.Collections.Concurrent;
using Daybook.Core.Log;
using Daybook.Core.Partition;
using Microsoft.Extensions.Logging;

namespace Daybook.Core.Consumers;

/// <summary>Finds the subscriptions that fall behind or have lost events in the partitions that are owned here. It reads their records,
/// because a subscriber may be stopped, or run in another process. Safe for many threads.</summary>
internal sealed partial class SubscriptionWatch(
    Func<CancellationToken, Task<List<StoredSubscription>>> list, PartitionRouter router, TimeProvider time, ILogger logger)
{
    private static readonly TimeSpan s_fresh = TimeSpan.FromSeconds(5), s_patience = TimeSpan.FromSeconds(2);

    private readonly Lock _lock = new();
    private readonly ConcurrentDictionary<(string Name, PartitionId Partition), JournalOffset> _deleted = new();
    private Dictionary<(string, PartitionId), LagTrend> _trends = [];
    private long _lookedAt;

    /// <summary>What the last look has found.</summary>
    public IReadOnlyList<(string Subscription, PartitionId Partition, string Problem)> Findings { get; private set; } = [];

    /// <summary>Events before an offset are being deleted. That is reported until the subscription has passed it, or is retired.</summary>
    public void NoteLoss(StoredSubscription behind, PartitionId partition, JournalOffset next)
    {
        (_deleted[(behind.Name, partition)], _lookedAt) = (next, 0);
        LogLoss(logger, behind.Name, partition, behind.NextIn(partition), next);
    }

    /// <summary>Renews the <see cref="Findings"/> every few seconds. They stay as they are while the coordinator fails.</summary>
    public async Task LookAsync(CancellationToken cancellationToken)
    {
        if (!router.Owners.Any() || (_lookedAt != 0 && time.GetElapsedTime(_lookedAt) < s_fresh))
            return;
        _lookedAt = time.GetTimestamp();
        var reading = list(cancellationToken).WaitAsync(s_patience, TimeProvider.System, cancellationToken);
        await ((Task)reading).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (reading.IsCompletedSuccessfully)
            Judge(await reading.ConfigureAwait(false));
    }

    private void Judge(List<StoredSubscription> all)
    {
        using var locked = _lock.EnterScope();
        var (before, found, repaired) = (_trends, new List<(string, PartitionId, string)>(), _deleted.Keys.ToHashSet());
        _trends = [];
        foreach (var (each, feed) in all.SelectMany(_ => router.Owners, (each, owner) => (each, owner.Feed)))
        {
            var (key, next) = ((each.Name, feed.Partition), each.NextIn(feed.Partition));
            var problem = next < _deleted.GetValueOrDefault(key) && repaired.Remove(key)
                ? "has not read events that were deleted. Run it, or retire it with 'daybook subscriptions retire'."
                : next is null || each.State.Members.Count == 0 ? null
                : (_trends[key] = before.GetValueOrDefault(key) ?? new(time)).Look(next.Value, feed.Head);
            if (problem is not null)
                found.Add((each.Name, feed.Partition, problem));
        }
        foreach (var key in repaired)
            _deleted.TryRemove(key, out _);
        Findings = found;
    }

    [LoggerMessage(1306, LogLevel.Warning,
        "Subscription '{Subscription}' has read partition {Partition} only up to offset {Next}, and events before offset {End} are being " +
        "deleted. To keep expired events for it, call WaitForSubscriptions in WithRetention. If it is no longer used, retire it")]
    private static partial void LogLoss(ILogger logger, string subscription, PartitionId partition, JournalOffset? next, JournalOffset end);
}
