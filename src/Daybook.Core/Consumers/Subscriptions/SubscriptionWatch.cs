using Daybook.Core.Log;
using Daybook.Core.Partition;

namespace Daybook.Core.Consumers;

/// <summary>Finds the subscriptions that fall behind in the partitions that are owned here. It reads their records,
/// because a subscriber may be stopped, or run in another process. Safe for many threads.</summary>
internal sealed class SubscriptionWatch(
    Func<CancellationToken, Task<List<StoredSubscription>>> list, PartitionRouter router, TimeProvider time)
{
    private static readonly TimeSpan s_fresh = TimeSpan.FromSeconds(5), s_patience = TimeSpan.FromSeconds(2);

    private readonly Lock _lock = new();
    private Dictionary<(string, PartitionId), LagTrend> _trends = [];
    private long _lookedAt;

    /// <summary>What the last look has found.</summary>
    public IReadOnlyList<(string Subscription, PartitionId Partition, string Problem)> Findings { get; private set; } = [];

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
        var before = _trends;
        var found = new List<(string, PartitionId, string)>();
        _trends = [];
        foreach (var (each, feed) in all.SelectMany(_ => router.Owners, (each, owner) => (each, owner.Feed)))
        {
            var (key, next) = ((each.Name, feed.Partition), each.NextIn(feed.Partition));
            var problem = next is null || each.State.Members.Count == 0 ? null
                : (_trends[key] = before.GetValueOrDefault(key) ?? new(time)).Look(next.Value, feed.Head);
            if (problem is not null)
                found.Add((each.Name, feed.Partition, problem));
        }
        Findings = found;
    }
}
