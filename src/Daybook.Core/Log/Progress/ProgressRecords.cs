using System.Globalization;
using Daybook.Coordination;
using Daybook.Projections;

namespace Daybook.Core.Log;

/// <summary>
/// The coordination records with the progress of reactions and outlets, one for each reaction and partition. A reaction is named with
/// <see cref="ProjectionId.ReactionPrefix"/>, as in its status. Named subscriptions have such records too, which only a restore reads.
/// </summary>
internal sealed class ProgressRecords(ICoordinator coordinator)
{
    private const string SubscriptionPrefix = "subscription:";

    /// <summary>The name of a reaction that an operator may have given without its prefix.</summary>
    public static string WithPrefix(string name) =>
        name.StartsWith(ProjectionId.ReactionPrefix, StringComparison.Ordinal) ? name : ProjectionId.ReactionPrefix + name;

    /// <summary>The name under which a subscription has its progress.</summary>
    public static string OfSubscription(string name) => SubscriptionPrefix + name;

    public static bool IsSubscription(string consumer) => consumer.StartsWith(SubscriptionPrefix, StringComparison.Ordinal);

    /// <summary>The reverse of <see cref="OfSubscription"/>; null for any other consumer.</summary>
    public static string? SubscriptionOf(string? consumer) =>
        consumer is not null && IsSubscription(consumer) ? consumer[SubscriptionPrefix.Length..] : null;

    public static string KeyOf(string consumer, PartitionId partition) => IsSubscription(consumer)
        ? $"{BookKeys.SubscriptionProgress}/{consumer[SubscriptionPrefix.Length..]}.{partition}"
        : $"{BookKeys.Reactions}/{consumer[ProjectionId.ReactionPrefix.Length..]}.{partition}";

    /// <summary>The consumer and partition of a key; null for the key of any other record.</summary>
    public static (string Consumer, PartitionId Partition)? Parse(string key) =>
        Parse(key, BookKeys.Reactions, ProjectionId.ReactionPrefix) ?? Parse(key, BookKeys.SubscriptionProgress, SubscriptionPrefix);

    /// <summary>The reactions and partitions that have a record, retired ones included.</summary>
    public async ValueTask<List<(string Reaction, PartitionId Partition)>> ListAsync(CancellationToken cancellationToken) =>
        [.. (await coordinator.ListAsync(BookKeys.Reactions, cancellationToken).ConfigureAwait(false))
            .Select(key => Parse(key)).OfType<(string, PartitionId)>()];

    /// <summary>Null if there is no record.</summary>
    public async ValueTask<ProgressState?> ReadAsync(string reaction, PartitionId partition, CancellationToken cancellationToken) =>
        await coordinator.ReadAsync(KeyOf(reaction, partition), cancellationToken).ConfigureAwait(false) is { } record
            ? ProgressState.Parse(record)
            : null;

    /// <summary>Changes a record by compare-and-set.</summary>
    /// <param name="reaction">The reaction.</param>
    /// <param name="partition">The partition.</param>
    /// <param name="change">Gets the state, if any, and returns the new one; the same instance to write nothing.</param>
    /// <param name="cancellationToken">Stops waiting.</param>
    /// <returns>The state that is recorded.</returns>
    public async ValueTask<ProgressState> ChangeAsync(
        string reaction, PartitionId partition, Func<ProgressState?, ProgressState> change, CancellationToken cancellationToken)
    {
        for (var key = KeyOf(reaction, partition); ; cancellationToken.ThrowIfCancellationRequested())
        {
            var record = await coordinator.ReadAsync(key, cancellationToken).ConfigureAwait(false);
            var found = record is null ? null : ProgressState.Parse(record);
            var changed = change(found);
            if (ReferenceEquals(changed, found)
                || await coordinator.TryWriteAsync(key, changed.ToBytes(), record?.Version, cancellationToken).ConfigureAwait(false)
                    is not null)
                return changed;
        }
    }

    /// <summary>Marks all records of a reaction as retired.</summary>
    /// <exception cref="DaybookException"><see cref="ErrorCode.UnknownType"/>: it has none.</exception>
    public async ValueTask RetireAsync(string reaction, CancellationToken cancellationToken)
    {
        var all = await ListAsync(cancellationToken).ConfigureAwait(false);
        if (!all.Exists(each => each.Reaction == reaction))
            throw new DaybookException(ErrorCode.UnknownType, $"The book has no progress of '{reaction}'. Reactions with " +
                $"recorded progress: {string.Join(", ", all.Select(each => $"'{each.Reaction}'").Distinct().DefaultIfEmpty("none"))}.");
        foreach (var (_, partition) in all.Where(each => each.Reaction == reaction))
            await ChangeAsync(reaction, partition, Retire, cancellationToken).ConfigureAwait(false);

        static ProgressState Retire(ProgressState? found) => found is { IsRetired: true } ? found
            : new() { Epoch = found?.Epoch ?? 0, History = [found?.History[^1] ?? [0, 0]], IsRetired = true };
    }

    private static (string Consumer, PartitionId Partition)? Parse(string key, string parent, string prefix) =>
        CoordinationKey.IsChild(parent, key) && key.LastIndexOf('.') is > 0 and var dot
            && int.TryParse(key.AsSpan(dot + 1), NumberStyles.None, CultureInfo.InvariantCulture, out var partition)
            ? (prefix + key[(parent.Length + 1)..dot], new PartitionId(partition))
            : null;
}
