using System.Collections.Concurrent;
using Daybook.Diagnostics;
using Daybook.Projections;

namespace Daybook.Messaging;

/// <summary>
/// Publishes the events of each partition. The log at the broker shows what is published; the checkpoint, which moves once for
/// each batch, bounds what is read again after a crash, and is all there is where the broker has deleted old messages.
/// </summary>
internal sealed class BrokerOutlet(ProjectionId outlet, int partitions, IBroker broker, Func<ProjectedEvent, Message?> select)
    : Outlet(select)
{
    private readonly ConcurrentDictionary<PartitionId, Claim> _claims = new();
    private readonly string _name = outlet.Name[ProjectionId.ReactionPrefix.Length..];

    protected override async ValueTask ReleaseAsync(PartitionId partition, Epoch epoch)
    {
        if (_claims.TryGetValue(partition, out var claim) && claim.Producer.Epoch <= epoch && _claims.TryRemove(new(partition, claim)))
            await claim.DisposeAsync().ConfigureAwait(false);
    }

    protected override CancellationToken LossIn(PartitionId partition) => _claims.GetValueOrDefault(partition)?.Watch?.Loss ?? default;

    protected override async ValueTask<(JournalOffset Offset, Guid Id)?> ClaimAsync(IEventFeed feed, CancellationToken cancellationToken)
    {
        var partition = feed.Partition;
        await ReleaseAsync(partition, feed.Epoch).ConfigureAwait(false);
        var producer = new Producer(BookId, _name, partition, partitions, feed.Epoch);
        var publisher = await broker.ClaimAsync(producer, cancellationToken).ConfigureAwait(false);
        try
        {
            publisher.Last?.Check(producer, feed.TakenOverAt);
        }
        catch
        {
            await publisher.DisposeAsync().ConfigureAwait(false);
            throw;
        }
        var watch = publisher is IReadablePublisher readable ? new TailWatch(readable, Jobs) : null;
        var claim = new Claim(producer, publisher, feed, watch)
        {
            Last = publisher.Last, End = publisher.Last is { } last ? new LogEnd(last.Offset, last.Id) : null,
        };
        _claims[partition] = claim;
        watch?.Start(_name, partition, () => claim.End);
        return claim.End?.Pair;
    }

    protected override async ValueTask<(JournalOffset Offset, Guid Id)?> PublishAsync(
        ProjectionBatch batch, CancellationToken cancellationToken)
    {
        if (LossIn(batch.Partition).IsCancellationRequested || (_claims[batch.Partition] is { IsSpent: true } spent
            && (await ClaimAsync(spent.Feed, cancellationToken).ConfigureAwait(false))?.Offset < spent.End?.Offset))
            throw new DaybookException(ErrorCode.Unavailable, $"The broker has lost the last messages of partition {batch.Partition}.");
        var claim = _claims[batch.Partition];
        var messages = Messages(claim, batch);
        if (messages.Count == 0)
            return claim.End?.Pair;
        claim.IsSpent = true;
        try
        {
            await SpanOf(_name, batch.Partition, messages.Select(message => message.Recorded), cancellationToken)
                .RunAsync(_ => claim.Publisher.PublishAsync(messages, cancellationToken)).ConfigureAwait(false);
        }
        catch (MessageRefusedException refused)
        {
            throw new PoisonEventException(outlet.Name, refused.Refused.Recorded, refused);
        }
        claim.IsSpent = false;
        claim.End = new LogEnd(messages[^1].Recorded.Position.Offset, messages[^1].Id);
        return claim.End.Pair;
    }

    /// <summary>What is to be published of a batch, without what is in the log of the broker already.</summary>
    private List<OutgoingMessage> Messages(Claim claim, ProjectionBatch batch)
    {
        var at = 0;
        if (claim.Last is { } last && last.Offset >= batch.First)
        {
            if (last.Offset >= batch.Next)
                return [];
            at = IndexAfter(last, batch.Events);
        }
        claim.Last = null;
        var (messages, countOf) = (new List<OutgoingMessage>(batch.Events.Count - at), EventCountsIn(batch));
        for (; at < batch.Events.Count; at++)
        {
            if (MessageOf(claim.Producer, batch.Events[at], countOf(batch.Events[at].Recorded)) is { } message)
                messages.Add(message);
        }
        return messages;
    }

    /// <summary>Where to continue in a batch that has the record of the last message.</summary>
    private int IndexAfter(LastMessage last, IReadOnlyList<ProjectedEvent> events)
    {
        for (var at = 0; at < events.Count; at++)
        {
            if (IsOf(last, events[at].Recorded))
                return at + 1;
        }
        return HasDeletedTenants && events.All(each => each.Recorded.Position.Offset != last.Offset)
            ? events.Count(each => each.Recorded.Position.Offset < last.Offset)
            : throw last.Diverged(_name);
    }

    private bool IsOf(LastMessage last, RecordedEvent recorded) =>
        recorded.Position.Offset == last.Offset && IdempotencyId.Of(_name, recorded).Value == last.Id;

    private OutgoingMessage? MessageOf(Producer producer, ProjectedEvent projected, int? transactionEvents)
    {
        try
        {
            if (!MayPublish(projected, outlet) || select(projected) is not { } content)
                return null;
            var id = IdempotencyId.Of(_name, projected.Recorded).Value;
            return new OutgoingMessage(id, content, MessageHeaders.Of(producer, id, projected.Recorded, content.Headers, transactionEvents),
                projected.Recorded);
        }
        catch (Exception error)
        {
            throw PoisonEventException.UnlessOutage(outlet.Name, projected.Recorded, error);
        }
    }

    private sealed class Claim(Producer producer, IPublisher publisher, IEventFeed feed, TailWatch? watch) : IAsyncDisposable
    {
        public TailWatch? Watch => watch;

        public Producer Producer => producer;

        public IPublisher Publisher => publisher;

        public IEventFeed Feed => feed;

        /// <summary>The last message that was there before, until the events up to it have been passed.</summary>
        public LastMessage? Last { get; set; }

        /// <summary>The last message in the log, as far as this claim knows.</summary>
        public LogEnd? End { get; set; }

        /// <summary>Whether an error has ended the publisher.</summary>
        public bool IsSpent { get; set; }

        public async ValueTask DisposeAsync()
        {
            if (watch is not null)
                await watch.DisposeAsync().ConfigureAwait(false);
            await publisher.DisposeAsync().ConfigureAwait(false);
        }
    }
}
