using Daybook.Core.Consumers;
using Daybook.Core.Log;
using Daybook.Reactions;
using Daybook.Scheduling;

namespace Daybook;

/// <summary>The consumers of a book. This class needs only the book's records, so the tool can use it for a stopped book.
/// <see cref="RunningRegistry"/> adds the consumers of this process.</summary>
internal class ConsumerRegistry(Func<StoredBook> book)
{
    protected StoredBook Stored => book();

    public static ConsumerRegistry Of(StoredBook stored) => new(() => stored);

    /// <summary>The names of the side effects with recorded progress, with their prefix.</summary>
    public async Task<IEnumerable<string>> ReactionsAsync(CancellationToken token) =>
        (await Stored.Progress.ListAsync(token).ConfigureAwait(false)).Select(each => each.Reaction);

    /// <summary>The same for one partition.</summary>
    public async Task<IEnumerable<string>> ReactionsInAsync(PartitionId partition, CancellationToken token) =>
        (await Stored.Progress.ListAsync(token).ConfigureAwait(false))
            .Where(each => each.Partition == partition).Select(each => each.Reaction);

    /// <returns>Null if the side effect has no recorded progress in the partition.</returns>
    public async Task<ProgressState?> ProgressOfAsync(string reaction, PartitionId partition, CancellationToken token) =>
        await Stored.Progress.ReadAsync(reaction, partition, token).ConfigureAwait(false);

    /// <summary>The records that <see cref="AbandonedReactions"/> has marked, except those of reactions that are known to run.</summary>
    public async Task<List<(string Reaction, PartitionId Partition, ProgressState State)>> AbandonedAsync(
        IEnumerable<(string Reaction, PartitionId Partition)> running, CancellationToken token)
    {
        var found = new List<(string, PartitionId, ProgressState)>();
        foreach (var (reaction, partition) in (await Stored.Progress.ListAsync(token).ConfigureAwait(false)).Except(running))
        {
            if (await Stored.Progress.ReadAsync(reaction, partition, token).ConfigureAwait(false) is { AbandonedAt: not null } state)
                found.Add((reaction, partition, state));
        }
        return found;
    }

    public async Task<List<StoredSubscription>> SubscriptionsAsync(CancellationToken token)
    {
        var all = new List<StoredSubscription?>();
        foreach (var names in (await Stored.ListSubscriptionsAsync(token).ConfigureAwait(false)).Chunk(32))
            all.AddRange(await Task.WhenAll(names.Select(name => FindSubscriptionAsync(name, token))).ConfigureAwait(false));
        return [.. all.OfType<StoredSubscription>().OrderBy(each => each.Name, StringComparer.Ordinal)];
    }

    /// <summary>The status of each subscription, given the end of each journal.</summary>
    public async Task<IReadOnlyList<SubscriptionRow>> DescribeSubscriptionsAsync(long[] heads, CancellationToken token)
    {
        var (rows, letters) = (new List<SubscriptionRow>(), new LetterStore(Stored.Coordinator));
        foreach (var each in await SubscriptionsAsync(token).ConfigureAwait(false))
        {
            var parked = ParkedEvents.Merge(each.State,
                each.State.HasLetters ? await ParkedLetters.ListAsync(letters, each.Name, token).ConfigureAwait(false) : []);
            var lag = heads.Index().Sum(head => Math.Max(0, head.Item - each.NextIn(new(head.Index))?.Value ?? 0));
            rows.Add(new(each.Name, each.State.Members.Count, lag, parked.Count, parked is [.., var last] ? last.Reason : null));
        }
        return rows;
    }

    /// <inheritdoc cref="ProgressRecords.RetireAsync"/>
    /// <remarks>It also removes the pause, which a later reaction of that name must not inherit.</remarks>
    public virtual async ValueTask RetireReactionAsync(string name, CancellationToken token)
    {
        await Stored.Progress.RetireAsync(ProgressRecords.WithPrefix(name), token).ConfigureAwait(false);
        await PauseRecord.RemoveAsync(Stored.Coordinator, ProgressRecords.WithPrefix(name), token).ConfigureAwait(false);
    }

    /// <summary>Deletes a subscription and its parked events. A subscriber that has crashed is still in the record, so one counts as
    /// running only if it writes within a session, or the clock is stopped.</summary>
    public async Task RetireSubscriptionAsync(string name, Scheduler scheduler, TimeProvider time, CancellationToken token)
    {
        if (!(await Stored.ListSubscriptionsAsync(token).ConfigureAwait(false)).Contains(name))
            throw new DaybookException(ErrorCode.UnknownType,
                $"The book has no subscription '{name}'. 'daybook subscriptions list' shows the names.");
        var (began, before) = (time.GetTimestamp(), await BeatsAsync().ConfigureAwait(false));
        for (var waited = 0; before.Count > 0 && waited < StoredSubscription.Session.TotalSeconds; waited++)
        {
            await scheduler.DelayAsync(TimeSpan.FromSeconds(1), scheduler.RunningClock(time), token).ConfigureAwait(false);
            if (time.GetTimestamp() == began || !before.IsSupersetOf(await BeatsAsync().ConfigureAwait(false)))
                throw new DaybookException(ErrorCode.InvalidArgument,
                    $"The subscription '{name}' is in use. Stop its subscribers before you retire it.");
        }
        var letters = new LetterStore(Stored.Coordinator);
        foreach (var letter in await letters.ListAsync(token).ConfigureAwait(false))
        {
            if (letter.Key.Reaction == LetterKey.OfSubscription(name))
                await letters.DeleteAsync(letter, token).ConfigureAwait(false);
        }
        await Stored.DeleteSubscriptionsAsync($"{name}.", token).ConfigureAwait(false);

        async Task<HashSet<long>> BeatsAsync() =>
            [.. (await FindSubscriptionAsync(name, token).ConfigureAwait(false))?.State.Members.Select(member => member.Beat) ?? []];
    }

    /// <returns>Null if there is none. One with a damaged record cannot continue, and does not count.</returns>
    public async Task<StoredSubscription?> FindSubscriptionAsync(string name, CancellationToken token)
    {
        var record = await Stored.ReadSubscriptionAsync(name, token).ConfigureAwait(false);
        try
        {
            return record is null ? null : new(name, SubscriptionState.Parse(record));
        }
        catch (DaybookException e) when (e.Code == ErrorCode.Corrupted)
        {
            return null;
        }
    }
}

/// <summary>A named subscription, with its lag in records, and the reason why its last parked event was rejected.</summary>
internal sealed record SubscriptionRow(string Name, int Subscribers, long Behind, int Parked, string? Reason)
{
    /// <summary>Why it needs attention; null if it does not.</summary>
    public string? Problem { get; init; } = Parked > 0 ? "has parked events" : null;
}
