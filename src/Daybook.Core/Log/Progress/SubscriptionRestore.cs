using Daybook.Coordination;

namespace Daybook.Core.Log;

/// <summary>Rewinds the named subscriptions of a restored book, so that an event whose commands it may lack is delivered again.</summary>
/// <param name="book">The id of the restored book.</param>
/// <param name="cut">Where it ends.</param>
/// <param name="dropped">The commands that the backup has and the book lacks.</param>
/// <param name="journals">Searches its journals.</param>
internal sealed class SubscriptionRestore(Guid book, BookCut cut, DroppedCommands dropped, EarlierCut journals)
{
    private const string Unreplayed = "It was replayed after the state to which the book was restored.";

    private readonly Dictionary<DateTimeOffset, JournalOffset[]> _estimates = [];

    /// <summary>Takes all records that the restore carries, and passes those of other kinds through.</summary>
    public async ValueTask<IEnumerable<CoordinationRecord>> RunAsync(
        IEnumerable<CoordinationRecord> records, CancellationToken cancellationToken)
    {
        var byKey = records.ToDictionary(record => record.Key, StringComparer.Ordinal);
        foreach (var record in byKey.Values.Where(record => CoordinationKey.IsChild(BookKeys.Subscriptions, record.Key)).ToList())
        {
            var name = ProgressRecords.OfSubscription(record.Key[(BookKeys.Subscriptions.Length + 1)..]);
            string[] keys = [.. cut.Ends.Select((_, i) => ProgressRecords.KeyOf(name, new PartitionId(i)))];
            var progress = Array.ConvertAll(keys, key => byKey.Remove(key, out var found) ? ProgressState.Parse(found) : null);
            var state = await RewindAsync(SubscriptionState.Parse(record), progress, cancellationToken).ConfigureAwait(false);
            byKey[record.Key] = record with { Value = state.ToBytes() };
            foreach (var (key, kept) in keys.Zip(progress).Where(each => each.Second is not null))
                byKey[key] = new CoordinationRecord(key, kept!.ToBytes(), 0);
        }
        return byKey.Values;
    }

    /// <summary>Also rewinds the items of <paramref name="progress"/>, and clears those that begin too late.</summary>
    private async ValueTask<SubscriptionState> RewindAsync(
        SubscriptionState state, ProgressState?[] progress, CancellationToken cancellationToken)
    {
        var times = progress.SelectMany(each => each?.History ?? []).Where(point => point[ProgressHistory.Time] > 0);
        var since = dropped.SinceFor(times.Select(ProgressHistory.TimeOf).DefaultIfEmpty(DateTimeOffset.MaxValue).Min());
        var places = BookPosition.Parse(state.Position).Places.ToArray();
        for (var i = 0; i < places.Length; i++)
        {
            places[i] = NotAfter(places[i], new JournalOffset(cut.Ends[i]));
            if (since is null)
                continue;
            var safe = ProgressCopies.SafeTime(since.Value);
            progress[i] = progress[i] is { } found && ProgressHistory.TimeOf(found.History[0]) <= safe
                ? found.Before(safe, dropped.Taken) : null;
            var handled = progress[i]?.Next ?? (await EstimateAsync(safe, cancellationToken).ConfigureAwait(false))[i];
            var start = ProgressCopies.FirstReadable(cut.Journals.GetValueOrDefault(new PartitionId(i)));
            places[i] = NotAfter(places[i], handled > start ? handled : start);
        }
        return ParkAgain(state.Rewound(new BookPosition(book, places), cut.Ends), since);
    }

    /// <summary>Releases before 0.3.0 recorded no history, so the subscription is assumed to have kept up with the journals.</summary>
    private async ValueTask<JournalOffset[]> EstimateAsync(DateTimeOffset time, CancellationToken cancellationToken)
    {
        var earlier = new DateTimeOffset(Math.Max(0, time.UtcTicks - JournalClock.Tolerance.Ticks), TimeSpan.Zero);
        return _estimates.TryGetValue(time, out var known) ? known
            : _estimates[time] = await journals.OffsetsAtAsync(earlier, cancellationToken).ConfigureAwait(false);
    }

    private static SubscriptionState ParkAgain(SubscriptionState state, DateTimeOffset? since)
    {
        foreach (var replayed in state.Replayed?.Where(one => since is { } time && one.At >= ProgressCopies.SafeTime(time)) ?? [])
        {
            if (state.With(replayed with { Reason = Unreplayed }) is var parked && parked.HasRoom())
                state = parked;
        }
        return state;
    }

    private static ReadPlace NotAfter(ReadPlace place, JournalOffset limit) => place.Next < limit ? place : new ReadPlace(limit);
}
