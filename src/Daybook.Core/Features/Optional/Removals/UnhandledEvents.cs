using Daybook.Core.Consumers;
using Daybook.Core.Partition;
using Daybook.Jobs;
using Daybook.Scheduling;

namespace Daybook.Core.Features;

/// <summary>Waits until the consumers of a partition have handled the events that are about to be deleted.</summary>
/// <param name="book">The book.</param>
/// <param name="owner">The partition.</param>
/// <param name="force">Whether the removal is forced, and so gives up on a consumer sooner.</param>
/// <param name="isDeleted">Selects the events.</param>
internal sealed class UnhandledEvents(Book book, PartitionOwner owner, bool force, Func<RecordedEvent, bool> isDeleted)
{
    private const int RecordsAtOnce = 512;

    private static readonly Backoff s_pauses = new(TimeSpan.FromMilliseconds(5), TimeSpan.FromMilliseconds(250));

    private readonly TimeSpan _patience = TimeSpan.FromSeconds(force ? 1 : 10);
    private readonly JournalOffset _head = owner.Feed.Head;
    private readonly TimeProvider _clock = book.Scheduler.RunningClock(book.Time);

    /// <summary>Waits for as long as a consumer makes progress.</summary>
    /// <returns>Null once it has handled them; otherwise a sentence that says why it has not.</returns>
    public async Task<string?> WaitAsync(Backlog consumer, CancellationToken cancellationToken)
    {
        var (next, halt) = await consumer.LookAsync(cancellationToken).ConfigureAwait(false);
        if (await FindLastAsync(consumer, next, cancellationToken).ConfigureAwait(false) is not { } last)
            return null;
        var moved = _clock.GetTimestamp();
        for (var looks = 1; next <= last; looks++)
        {
            if (halt is not null || _clock.GetElapsedTime(moved) >= _patience)
                return $"{consumer.Label} {halt ?? "makes no progress"}, and has not handled all events that are deleted.";
            Subscriber.SaveNow(book.Jobs, Backlog.SubscriptionOf(consumer.Name));
            await book.Scheduler.DelayAsync(s_pauses.After(looks), _clock, cancellationToken).ConfigureAwait(false);
            Job.Heartbeat();
            var before = next;
            (next, halt) = await consumer.LookAsync(cancellationToken).ConfigureAwait(false);
            if (next > before)
                moved = _clock.GetTimestamp();
        }
        return null;
    }

    /// <summary>Whether a consumer has yet to handle any of them.</summary>
    public async ValueTask<bool> ExistAsync(Backlog consumer, CancellationToken cancellationToken) =>
        await FindLastAsync(consumer, (await consumer.LookAsync(cancellationToken).ConfigureAwait(false)).Next, cancellationToken)
            .ConfigureAwait(false) is not null;

    private async ValueTask<JournalOffset?> FindLastAsync(Backlog consumer, JournalOffset next, CancellationToken cancellationToken)
    {
        JournalOffset? last = null;
        while (next < _head)
        {
            var batch = await owner.Feed.ReadKeptAsync(next, RecordsAtOnce, cancellationToken).ConfigureAwait(false);
            foreach (var recorded in batch.Events.Where(each => each.Position.Offset < _head && isDeleted(each)).Reverse())
            {
                if (await consumer.CountAsync([recorded], cancellationToken).ConfigureAwait(false) == 0)
                    continue;
                last = recorded.Position.Offset;
                break;
            }
            next = batch.Next;
            Job.Heartbeat();
        }
        return last;
    }
}
