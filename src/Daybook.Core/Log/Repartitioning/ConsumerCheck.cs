using System.Runtime.CompilerServices;
using Daybook.Reactions;
using Daybook.Scheduling;

namespace Daybook.Core.Log;

/// <summary>
/// Waits until the reactions, outlets and named subscriptions of a book have passed the events that it has now. One that is behind would
/// continue at an earlier mark of the new book, and so repeat events. It writes nothing.
/// </summary>
/// <param name="book">The book.</param>
/// <param name="partitions">How many partitions it has.</param>
/// <param name="scheduler">Runs the pauses.</param>
/// <param name="inSink">Returns the checkpoints of reactions in the sink, which can be ahead of the book.</param>
internal sealed class ConsumerCheck(
    StoredBook book, int partitions, Scheduler scheduler, Func<Task<IReadOnlyList<ReactionProgress>>>? inSink)
{
    /// <summary>Other processes take more than half a minute to record that they have passed events which they ignore.</summary>
    private static readonly TimeSpan s_patience = TimeSpan.FromSeconds(45);
    private static readonly Backoff s_looks = new(TimeSpan.FromMilliseconds(20), TimeSpan.FromSeconds(1));

    /// <summary>The engine's own reactions, for which a repetition has no effect.</summary>
    private static readonly string[] s_ofTimers = [ProgressRecords.WithPrefix("timers"), ProgressRecords.WithPrefix("failed_timers")];

    private readonly TimeProvider _time = scheduler.RunningClock(TimeProvider.System);

    /// <summary>Whether it checks only the subscriptions that would miss events.</summary>
    public bool AllowsRepeats { get; init; }

    /// <summary>Whether this process has the book open. Not every coordinator names the holders of its leases.</summary>
    public bool IsOpenHere { get; init; }

    /// <summary>Whether consumers may get events at a record.</summary>
    public static bool ShowsEvents(in JournalRecord record) => record is { IsAccepted: true } or { Step: TransactionStep.Committed };

    /// <summary>The error for a subscription whose filter names a partition, and that has events left there.</summary>
    public static DaybookException Unfinished(string subscription) => new(ErrorCode.InvalidArgument,
        $"{subscription} reads one partition and has not finished it. That partition gets other streams in the new book, so it would " +
        "miss events. The book stays where it is. Let it finish, or retire it with Admin.RetireSubscriptionAsync or 'daybook " +
        "subscriptions retire'.");

    /// <exception cref="DaybookException"><see cref="ErrorCode.InvalidArgument"/>: a consumer is behind, and does not catch up.</exception>
    public async Task RunAsync(CancellationToken cancellationToken)
    {
        if (!await ReadAsync(null, cancellationToken).AnyAsync(cancellationToken).ConfigureAwait(false))
            return;
        var ends = await new JournalEnds(book.Ledgers, book.Coordinator, partitions, _ => null, scheduler, TimeProvider.System)
            .MeasureAsync(cancellationToken).ConfigureAwait(false);
        var since = _time.GetTimestamp();
        List<Progress>? behind = null;
        for (var looks = 1; ; looks++)
        {
            var left = await ReadAsync(behind, cancellationToken)
                .Where((each, token) => HasEventsAsync(each.Next, ends[each.Next.Partition.Value], token))
                .ToListAsync(cancellationToken).ConfigureAwait(false);
            if (left.Count == 0)
                return;
            if (behind?.SequenceEqual(left) != true)
                since = _time.GetTimestamp();
            behind = left;
            if (left.FindAll(each => each.Halt is not null) is [_, ..] halted)
                throw Refusal(halted);
            if (_time.GetElapsedTime(since) >= s_patience)
                throw Refusal(left);
            await scheduler.DelayAsync(s_looks.After(looks), _time, cancellationToken).ConfigureAwait(false);
        }
    }

    private static DaybookException Refusal(List<Progress> behind)
    {
        if (behind.Find(each => each.NamesPartition) is { } partial)
            return Unfinished($"'{partial.Name}'");
        var names = behind.DistinctBy(each => each.Name).Select(each => $"'{each.Name}' {each.Halt ?? "makes no progress"}");
        return new(ErrorCode.InvalidArgument,
            $"These consumers are behind, and would get events again in the new book: {string.Join(", ", names)}. The book stays where " +
            "it is. Run the application until they have caught up, or retire them with 'daybook reactions retire' or 'daybook " +
            "subscriptions retire'. If they tolerate repetitions, pass --allow-repeats to the tool, or call AllowRepeatedEvents() on " +
            "the builder of the new book.");
    }

    /// <param name="known">Those that were behind at the last look; null at the first.</param>
    /// <param name="token">Stops reading.</param>
    private async IAsyncEnumerable<Progress> ReadAsync(List<Progress>? known, [EnumeratorCancellation] CancellationToken token)
    {
        foreach (var name in await book.ListSubscriptionsAsync(token).ConfigureAwait(false))
        {
            if (await book.ReadSubscriptionAsync(name, token).ConfigureAwait(false) is not { } record)
                continue;
            var subscription = new StoredSubscription(name, SubscriptionState.Parse(record));
            var namesPartition = subscription.Filter?.Partition is not null;
            var halt = subscription.State.Members.Count == 0 ? "has no subscriber" : null;
            for (var i = 0; i < partitions && (namesPartition || !AllowsRepeats); i++)
            {
                if (subscription.NextIn(new(i)) is { } next)
                    yield return new(ProgressRecords.OfSubscription(name), new(new(i), next), halt, namesPartition);
            }
        }
        if (AllowsRepeats || await book.AreSideEffectsOffAsync(token).ConfigureAwait(false)) // their work belongs to the original
            yield break;
        foreach (var each in await ReadReactionsAsync(known, token).ConfigureAwait(false))
            yield return each;
    }

    private async Task<List<Progress>> ReadReactionsAsync(List<Progress>? known, CancellationToken token)
    {
        IEnumerable<(string Name, PartitionId Partition)> all =
            known?.Where(each => !ProgressRecords.IsSubscription(each.Name)).Select(each => (each.Name, each.Next.Partition))
            ?? await book.Progress.ListAsync(token).ConfigureAwait(false);
        var checkpoints = (inSink is null ? [] : await inSink().ConfigureAwait(false))
            .ToLookup(each => (each.Name, each.Next.Partition), each => each.Next.Offset);
        var pauses = await PauseRecord.ReadAsync(book.Coordinator, token).ConfigureAwait(false);
        var found = new List<Progress>();
        foreach (var (name, partition) in all.Where(each => each.Partition.Value < partitions && !s_ofTimers.Contains(each.Name)))
        {
            if (await book.Progress.ReadAsync(name, partition, token).ConfigureAwait(false) is not { IsRetired: false } state)
                continue;
            var next = checkpoints[(name, partition)].Where(each => each.Value > (state.RepeatsUntil ?? 0)).Append(state.Next).Max();
            var halt = pauses.Find(name) is not null ? "is paused"
                : state.AbandonedAt is not null ? "is not registered"
                : !IsOpenHere && await book.HolderOfAsync(partition, token).ConfigureAwait(false) is null ? "is not running"
                : null;
            found.Add(new(name, new(partition, next), halt, NamesPartition: false));
        }
        return found;
    }

    /// <summary>Whether a journal has events between a position and its end.</summary>
    private async ValueTask<bool> HasEventsAsync(Position from, JournalEnd end, CancellationToken cancellationToken)
    {
        var first = ProgressCopies.FirstReadable(end.Manifest);
        var next = from.Offset < first ? first : from.Offset;
        if (next >= end.Next || await book.ReadJournalAsync(from.Partition, cancellationToken).ConfigureAwait(false) is not { } journal)
            return false;
        await foreach (var entry in journal.Reader.ReadAsync(next, end.Next, cancellationToken).ConfigureAwait(false))
        {
            for (; next < entry.Frame.Next && next < end.Next; next = next.Plus(1))
            {
                if (ShowsEvents(entry.RecordAt(next)))
                    return true;
            }
        }
        return false;
    }

    /// <summary>How far a consumer is in a partition.</summary>
    /// <param name="Name">Its name, with its prefix.</param>
    /// <param name="Next">The first record that it has not finished.</param>
    /// <param name="Halt">Why it cannot continue; null if it may.</param>
    /// <param name="NamesPartition">Whether it is a subscription whose filter names the partition.</param>
    private sealed record Progress(string Name, Position Next, string? Halt, bool NamesPartition);
}
