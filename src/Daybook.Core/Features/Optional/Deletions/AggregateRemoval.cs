using System.Globalization;
using Daybook.Core.Common;
using Daybook.Core.Log;
using Daybook.Core.Partition;
using Daybook.Projections;
using Daybook.Scheduling;

namespace Daybook.Core.Features;

/// <summary>Removes deleted aggregates from one partition. It closes them itself, so that an order needs nothing else to continue in a
/// copy of the book. Partitions without any of them may still have their rejections, claims and shared events.</summary>
internal sealed class AggregateRemoval(string id, DeletionPlan plan, RemovalContext context, Book book) : Removal
{
    private const int MostLooks = 15;
    private const int MostLooksAtConsumers = 10;
    private const int RecordsAtOnce = 64;

    private static readonly Backoff s_pauses = new(TimeSpan.FromMilliseconds(5), TimeSpan.FromSeconds(5));

    private readonly DeletedContent _content = new(plan.Streams, context.Host.Services.Models);
    private readonly string[] _own =
        Array.FindAll(plan.Streams, stream => context.Host.Partitions.Map.Of(new StreamId(stream)) == context.Partition);

    private RemovalHost Host => context.Host;

    private Position Last => new(context.Partition, context.Owner.Feed.Head.Plus(-1));

    public override async ValueTask BeginAsync(CancellationToken cancellationToken)
    {
        var records = new TombstoneRecords(Host.Storage.Value!.Coordinator);
        await records.EnsureAsync(id, plan.Streams, cancellationToken).ConfigureAwait(false);
        await records.RefreshAsync(Host.Services.Tombstones, cancellationToken).ConfigureAwait(false);
        if (_own.Length > 0)
            await CloseAsync(cancellationToken).ConfigureAwait(false);
        await DeleteLettersAsync(cancellationToken).ConfigureAwait(false); // the next owner lists them anew
    }

    public override bool TryEdit(in JournalRecord record, RecordEncoder edited) => _content.Editor.TryEdit(record, edited);

    public override HeadEdit EditHead(ReadOnlySpan<byte> stream) => _content.Editor.Has(stream) ? HeadEdit.DropState : HeadEdit.Keep;

    /// <summary>A command that waits in an outbox belongs to its sender, who gets its rejection.</summary>
    public override ValueTask<byte[]?> EditAsync(StreamId stream, byte[] json, CancellationToken cancellationToken) => new(json);

    public override async ValueTask EndAsync(CancellationToken cancellationToken)
    {
        await WaitForOrderedConsumersAsync(Last.Offset, cancellationToken).ConfigureAwait(false);
        await DeleteLettersAsync(cancellationToken).ConfigureAwait(false);
        ParkedConsumers.Retry(book.Running, context.Partition, IsGone);
        if (_own.Length > 0 && Host.Sink is { } sink)
            await ClearTimerTableAsync(sink, cancellationToken).ConfigureAwait(false);
    }

    private static IEnumerable<(object Event, string Name)> EndsOf(IEnumerable<EndedTimer> timers) =>
        from some in timers.Order().Chunk(TimersEnded.FewTimers)
        let names = some.Select(each => string.Create(CultureInfo.InvariantCulture, $"{each.Timer:N}.{each.Version}"))
        select ((object)new TimersEnded([.. some]), string.Join(' ', names));

    /// <summary>Once the streams are closed and idle, the notices follow their last events, and no timer is added. The timers end before
    /// the events that name them are replaced.</summary>
    private async ValueTask CloseAsync(CancellationToken cancellationToken)
    {
        await DrainAsync(cancellationToken).ConfigureAwait(false);
        var timers = await DeletedTimers.FindAsync(context.Owner, Host.Services.Models.Now.Codec, _content.Has, cancellationToken)
            .ConfigureAwait(false);
        var notices = _own.Select(stream => ((object)new AggregateDeleted(stream, plan.User, plan.At), stream));
        await RecordAsync(EndsOf(timers.Queued).Concat(notices), cancellationToken).ConfigureAwait(false);
    }

    /// <summary>The purge must find the timers' rows deleted. A truncation forgets cancelled timers, so only the table has those.</summary>
    private async ValueTask ClearTimerTableAsync(Func<IProjectionSink> sink, CancellationToken cancellationToken)
    {
        await WaitForTableAsync().ConfigureAwait(false);
        if (context.Owner.Journal.Manifest.Start.Value == 0)
            return;
        var queue = new TimerQueue(sink().ReadModel(new TimerTable()), context.Partition);
        await foreach (var page in queue.PagesAsync(cancellationToken).ConfigureAwait(false))
        {
            var own = page.Where(row => row.Command is { } command && _content.IsOwn(row.Ended, command));
            await RecordAsync(EndsOf(own.Select(row => row.Ended)), cancellationToken).ConfigureAwait(false);
        }
        await WaitForTableAsync().ConfigureAwait(false);

        async Task WaitForTableAsync() => await book.Running.WaitForAsync(TimerTable.Name, Last, cancellationToken).ConfigureAwait(false);
    }

    private async ValueTask DrainAsync(CancellationToken cancellationToken)
    {
        for (var looks = 1; looks <= MostLooks; looks++)
        {
            var request = new StreamWorkRequest(stream => _content.Has(stream.Value));
            context.Owner.Post(request);
            if (!await request.AnswerAsync(cancellationToken).ConfigureAwait(false))
                return;
            await Host.Scheduler.DelayAsync(s_pauses.After(looks), Host.Time, cancellationToken).ConfigureAwait(false);
        }
        throw new DaybookException(ErrorCode.Unavailable,
            $"A transaction still holds one of the aggregates in partition {context.Partition}. 'daybook transactions list' shows it.");
    }

    /// <summary>An ordered consumer does not restart with this partition, so it may still park at an event that it read before the edit.
    /// One that is far behind or has an outage delays the deletion by only a few seconds.</summary>
    private async ValueTask WaitForOrderedConsumersAsync(JournalOffset last, CancellationToken cancellationToken)
    {
        var clock = Host.Scheduler.RunningClock(Host.Time);
        for (var looks = 1; looks <= MostLooksAtConsumers && book.Running.Registry.Status.Any(IsOnItsWay); looks++)
            await Host.Scheduler.DelayAsync(s_pauses.After(looks), clock, cancellationToken).ConfigureAwait(false);

        bool IsOnItsWay(ProjectionStatus status) =>
            status.Partition == context.Partition && status.Checkpoint <= last && status.Order != ProjectionOrder.ByPartition
            && status.State is not (ProjectionState.Parked or ProjectionState.Paused or ProjectionState.Stopped);
    }

    private async ValueTask RecordAsync(IEnumerable<(object Event, string Name)> events, CancellationToken cancellationToken)
    {
        var order = string.Create(CultureInfo.InvariantCulture, $"{id}/{plan.At.UtcTicks}");
        foreach (var some in events.Chunk(RecordsAtOnce))
            await Task.WhenAll(some.Select(each => context.RecordAsync(each.Event, $"{order}/{each.Name}", cancellationToken).AsTask()))
                .ConfigureAwait(false);
    }

    /// <summary>The notes of subscriptions come first, because they turn into letters.</summary>
    private async ValueTask DeleteLettersAsync(CancellationToken cancellationToken)
    {
        await Host.Services.Features.Get<RunningRegistry>()
            .ChangeSubscriptionsAsync(state => ParkedConsumers.Without(state, IsDeletedHere), cancellationToken).ConfigureAwait(false);
        var store = new LetterStore(Host.Storage.Value!.Coordinator);
        var entries = await store.ListAsync(cancellationToken).ConfigureAwait(false);
        foreach (var entry in entries.Where(entry => entry.Key.PartitionIn(Host.Partitions.Map) == context.Partition))
        {
            if (await store.ReadAsync(entry.Key, cancellationToken).ConfigureAwait(false) is { } letter && IsDeletedHere(letter.Stream)
                && await IsGoneAsync(entry.Key, letter).ConfigureAwait(false))
                await store.DeleteAsync(entry, cancellationToken).ConfigureAwait(false);
        }

        async ValueTask<bool> IsGoneAsync(LetterKey key, LetterRecord letter)
        {
            try
            {
                return IsGone(await store.ReadEventAsync(key, letter, cancellationToken).ConfigureAwait(false));
            }
            catch (DaybookException e) when (e.Code == ErrorCode.Corrupted)
            {
                return true; // an earlier attempt has deleted some of its parts
            }
        }
    }

    private bool IsDeletedHere(string stream) =>
        _content.Editor.IsDeleted(stream) && Host.Partitions.Map.Of(new StreamId(stream)) == context.Partition;

    /// <summary>A tagged event goes with the last of its aggregates.</summary>
    private bool IsGone(RecordedEvent recorded) => (recorded.Tags ?? [recorded.Stream.Value]).All(_content.Editor.IsDeleted);
}
