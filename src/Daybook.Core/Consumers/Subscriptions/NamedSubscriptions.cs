using System.Collections.Concurrent;
using System.Runtime.CompilerServices;
using Daybook.Core.Log;
using Daybook.Core.Model;
using Daybook.Core.Rpc;
using Daybook.Jobs;
using Daybook.Scheduling;

namespace Daybook.Core.Consumers;

/// <summary>The subscriptions of a book whose progress it keeps, and what they have parked.</summary>
internal sealed class NamedSubscriptions(BookReader reader, IFeedSource feeds, IPartitionClient partitions, Scheduler scheduler,
    TimeProvider time)
{
    private readonly ConcurrentDictionary<string, (string Name, EventFilter? Filter, Handover Handover)> _subscribers = new();

    /// <summary>The events that the loops of this process are handling, with their stored names.</summary>
    public IEnumerable<(string Name, RecordedEvent Event)> InHand =>
        from each in _subscribers.Values
        let recorded = each.Handover.InHand?.Given?.Stored
        where recorded is not null
        let scope = each.Filter?.Tenant is { } tenant ? TenantScope.Named(tenant) : default
        select (each.Name, recorded with { Stream = scope.Stored(recorded.Stream) });

    /// <inheritdoc cref="SubscriptionContext.IsObserved"/>
    public bool IsObserved { get; init; }

    /// <summary>The book's supervisor; null in a client of silos.</summary>
    public JobSupervisor? Jobs { get; init; }

    public required FormerNames Former { get; init; }

    /// <summary>Shares a subscription with all others of its name for as long as it is enumerated.</summary>
    public async IAsyncEnumerable<DeliveredEvent> SubscribeAsync(
        string name, EventFilter? filter, BookPosition? from, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        cancellationToken.ThrowIfCancellationRequested();
        BufferedLoops.RequireNone(name);
        var selection = reader.SelectionOf(filter);
        var member = scheduler.NewId().ToString("N");
        var record = new SubscriptionRecord(partitions, name) { Member = member };
        var found = await record.ReadAsync(cancellationToken).ConfigureAwait(false);

        // An existing subscription cannot change its filter.
        await FilterNames.CheckAsync(reader, filter, mayFail: found is null, cancellationToken).ConfigureAwait(false);
        if (found is null && from is null)
            await Former.RequireNoneAsync(name, selection.Stored, cancellationToken).ConfigureAwait(false);
        from = BookPosition.Beginning.Equals(from) ? null : from;
        var position = found?.Position ?? (await reader.StartOfAsync(from, selection, cancellationToken).ConfigureAwait(false)).ToString();
        var handover = new Handover(scheduler, time);
        var context = new SubscriptionContext(member, record, reader, filter ?? new EventFilter(), handover, scheduler, time)
        {
            IsObserved = IsObserved, Parked = new ParkedEvents(record, partitions), Jobs = Jobs ?? new(scheduler, time),
            Closing = feeds.Closing.Token,
        };
        var first = new SubscriptionState
        {
            Filter = selection.Stored.ToString(), Position = position, GroupPartition = selection.GroupIn(feeds.Map)?.Value,
        };
        var subscriber = await Subscriber.JoinAsync(context, selection, first, cancellationToken).ConfigureAwait(false);
        await using var disposing = subscriber.ConfigureAwait(false);
        var recorder = new AttemptRecorder(context);
        _subscribers[member] = (name, filter, handover);
        try
        {
            while (true)
            {
                var delivery = await handover.NextAsync(feeds.Closing, cancellationToken).ConfigureAwait(false);
                if (recorder.IsNeeded && !await recorder.TryRecordAsync(delivery, cancellationToken).ConfigureAwait(false))
                    continue;
                if (!await handover.MayDeliverAsync(cancellationToken).ConfigureAwait(false))
                    continue;
                if (!handover.IsEarlyCopy(feeds.Map.Count))
                {
                    yield return delivery;
                    if (!delivery.IsSeen)
                    {
                        handover.KeepOrReturn(isWanted: false); // the event has not failed
                        cancellationToken.ThrowIfCancellationRequested();
                        throw BufferedLoops.Unseen(name);
                    }
                }
                handover.Settle(); // the loop has asked for the next one
            }
        }
        finally
        {
            _subscribers.TryRemove(member, out _);
        }
    }

    public async ValueTask<IReadOnlyList<ParkedEvent>> ParkedAsync(string name, CancellationToken cancellationToken)
    {
        var record = new SubscriptionRecord(partitions, name);
        var state = await record.ReadAsync(cancellationToken).ConfigureAwait(false);
        if (state is null)
            reader.Models.UnknownNames.Warn(nameof(ParkedAsync), "subscription", name);
        var all = await new ParkedEvents(record, partitions).ListAsync(state, cancellationToken).ConfigureAwait(false);
        return [.. all.Select(parked => new ParkedEvent(
            name, new Position(new PartitionId(parked.Partition), new JournalOffset(parked.Offset)),
            new StreamId(parked.Stream), new StreamVersion(parked.Version), parked.Reason, parked.At, parked.IsReplaying))];
    }

    public async ValueTask ReplayAsync(ParkedEvent parked, CancellationToken cancellationToken) =>
        await SubscriptionOf(parked).ReplayAsync(parked, scheduler, time, cancellationToken).ConfigureAwait(false);

    public async ValueTask DropAsync(ParkedEvent parked, CancellationToken cancellationToken) =>
        await SubscriptionOf(parked).DropAsync(parked, cancellationToken).ConfigureAwait(false);

    private ParkedEvents SubscriptionOf(ParkedEvent parked)
    {
        ArgumentNullException.ThrowIfNull(parked);
        return new ParkedEvents(new SubscriptionRecord(partitions, parked.Subscription), partitions);
    }
}
