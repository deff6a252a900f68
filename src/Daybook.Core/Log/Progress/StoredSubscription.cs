using Daybook.Scheduling;

namespace Daybook.Core.Log;

/// <summary>A named subscription as the book stores it, whether or not a subscriber runs.</summary>
internal sealed record StoredSubscription(string Name, SubscriptionState State)
{
    /// <summary>A subscriber that was silent for this long has lost its partitions.</summary>
    public static readonly TimeSpan Session = TimeSpan.FromSeconds(10);

    private readonly BookPosition _position = BookPosition.Parse(State.Position);

    /// <summary>How the names of its streams begin; null if it reads all categories.</summary>
    public string? StreamPrefix =>
        State.Filter.StartsWith("streams '", StringComparison.Ordinal) ? State.Filter["streams '".Length..] : null;

    /// <summary>The first record that it has not finished; null in a partition that it does not read.</summary>
    public JournalOffset? NextIn(PartitionId partition) =>
        (State.Filter.Split(", partition ") is [_, .., var last] && int.TryParse(last, out var only) ? only : State.GroupPartition)
        is { } one && one != partition.Value ? null : _position.Places[partition.Value].Next;

    /// <returns>Null if there is none. One with a damaged record cannot continue, and does not count.</returns>
    public static async Task<StoredSubscription?> ReadAsync(StoredBook book, string name, CancellationToken cancellationToken)
    {
        var record = await book.ReadSubscriptionAsync(name, cancellationToken).ConfigureAwait(false);
        try
        {
            return record is null ? null : new(name, SubscriptionState.Parse(record));
        }
        catch (DaybookException e) when (e.Code == ErrorCode.Corrupted)
        {
            return null;
        }
    }

    public static async Task<List<StoredSubscription>> ListAsync(StoredBook book, CancellationToken cancellationToken)
    {
        var all = new List<StoredSubscription?>();
        foreach (var names in (await book.ListSubscriptionsAsync(cancellationToken).ConfigureAwait(false)).Chunk(32))
            all.AddRange(await Task.WhenAll(names.Select(name => ReadAsync(book, name, cancellationToken))).ConfigureAwait(false));
        return [.. all.OfType<StoredSubscription>().OrderBy(each => each.Name, StringComparer.Ordinal)];
    }

    /// <summary>Deletes a subscription and its parked events. A subscriber that has crashed is still in the record, so one counts as
    /// running only if it writes within a session.</summary>
    public static async Task RetireAsync(StoredBook book, string name, Scheduler scheduler, TimeProvider time, CancellationToken token)
    {
        if (!(await book.ListSubscriptionsAsync(token).ConfigureAwait(false)).Contains(name))
            throw new DaybookException(ErrorCode.UnknownType,
                $"The book has no subscription '{name}'. 'daybook subscriptions list' shows the names.");
        var before = await BeatsAsync().ConfigureAwait(false);
        for (var waited = 0; before.Count > 0 && waited < Session.TotalSeconds; waited++)
        {
            await scheduler.DelayAsync(TimeSpan.FromSeconds(1), time, token).ConfigureAwait(false);
            if (!before.IsSupersetOf(await BeatsAsync().ConfigureAwait(false)))
                throw new DaybookException(ErrorCode.InvalidArgument,
                    $"The subscription '{name}' is in use. Stop its subscribers before you retire it.");
        }
        var letters = new LetterStore(book.Coordinator);
        foreach (var letter in await letters.ListAsync(token).ConfigureAwait(false))
        {
            if (letter.Key.Reaction == LetterKey.OfSubscription(name))
                await letters.DeleteAsync(letter, token).ConfigureAwait(false);
        }
        await book.DeleteSubscriptionsAsync($"{name}.", token).ConfigureAwait(false);

        async Task<HashSet<long>> BeatsAsync() =>
            [.. (await ReadAsync(book, name, token).ConfigureAwait(false))?.State.Members.Select(member => member.Beat) ?? []];
    }
}
