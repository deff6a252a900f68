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
    private readonly ConcurrentDictionary<PartitionId, LogMemory> _memories = new();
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
            var hasSuccessor = publisher.Last?.Epoch > feed.Epoch && await HasSuccessorAsync(feed, cancellationToken).ConfigureAwait(false);
            publisher.Last?.Check(producer, feed, hasSuccessor);
        }
        catch
        {
            await publisher.DisposeAsync().ConfigureAwait(false);
            throw;
        }
        var watch = publisher is IReadablePublisher readable ? new TailWatch(readable, Jobs) : null;
        if (_memories.GetValueOrDefault(partition) is not { } memory || memory.Epoch != feed.Epoch)
            _memories[partition] = memory = new LogMemory(feed);
        memory.NoteClaim(publisher);
        var claim = new Claim(producer, publisher, feed, watch)
        {
            Memory = memory,
            Last = memory.Last,
            End = memory.Last is { } last ? new LogEnd(last.Offset, last.Id) : null,
        };
        _claims[partition] = claim;
        watch?.Start(_name, partition, () => claim.End);
        return publisher.Last is null ? null : claim.End?.Pair;
    }

    protected override async ValueTask<(JournalOffset Offset, Guid Id)?> PublishAsync(
        ProjectionBatch batch, CancellationToken cancellationToken)
    {
        if (LossIn(batch.Partition).IsCancellationRequested || (_claims[batch.Partition] is { IsSpent: true } spent
            && (await ClaimAsync(spent.Feed, cancellationToken).ConfigureAwait(false))?.Offset < spent.End?.Offset))
            throw new DaybookException(ErrorCode.Unavailable, $"The broker has lost the last messages of partition {batch.Partition}.");
        var claim = _claims[batch.Partition];
        var published = await CountPublishedAsync(claim, batch, cancellationToken).ConfigureAwait(false);
        RequireNoGap(claim, batch);
        var messages = Messages(claim, batch, published);
        if (messages.Count == 0)
            return claim.End?.Pair;
        await AwaitLeaseAsync(claim.Feed, cancellationToken).ConfigureAwait(false);
        claim.IsSpent = true;
        claim.Memory.NoteAttempt(messages);
        try
        {
            await SpanOf(_name, batch.Partition, messages.Select(message => message.Recorded), cancellationToken)
                .RunAsync(_ => claim.Publisher.PublishAsync(messages, cancellationToken)).ConfigureAwait(false);
        }
        catch (MessageRefusedException refused)
        {
            throw new PoisonEventException(outlet.Name, refused.Refused.Recorded, refused);
        }
        finally
        {
            if (claim.Publisher is IPipeliningPublisher { Confirmed: { } confirmed })
                claim.Memory.Last = LastMessage.Of(confirmed);
        }
        claim.IsSpent = false;
        claim.Memory.Last = LastMessage.Of(messages[^1]);
        claim.End = new LogEnd(messages[^1].Recorded.Position.Offset, messages[^1].Id);
        return claim.End.Pair;
    }

    /// <summary>How many events at the start of a batch are not after the last message at the broker.</summary>
    private async ValueTask<int> CountPublishedAsync(Claim claim, ProjectionBatch batch, CancellationToken cancellationToken)
    {
        if (claim.Last is not { } last || last.Offset < batch.First)
            return 0;
        if (last.Offset < batch.Next)
            return IndexAfter(claim, last, batch.Events.Select(each => each.Recorded));
        // After a restore, other events may have these offsets. None counts as published before the message is found in the journal.
        if (!claim.IsVerified)
        {
            var read = await claim.Feed.ReadAsync(last.Offset, maxRecords: 1, cancellationToken).ConfigureAwait(false);
            _ = IndexAfter(claim, last, read.Events);
        }
        claim.IsVerified = true;
        return batch.Events.Count;
    }

    /// <summary>Where to continue among events that include the record of the last message.</summary>
    private int IndexAfter(Claim claim, LastMessage last, IEnumerable<RecordedEvent> events)
    {
        var upToRecord = events.TakeWhile(each => each.Position.Offset <= last.Offset).ToList();
        if (upToRecord.FindIndex(last.IsOf) is >= 0 and var at)
            return at + 1;
        var isDeleted = last.Stream is { } stream && IsOfDeletedTenant(stream, last.Tenant);
        if (isDeleted && upToRecord.TrueForAll(each => each.Position.Offset != last.Offset))
            return upToRecord.Count;
        claim.Memory.Last = null; // so that a retry succeeds once the log is empty
        throw last.Diverged(_name);
    }

    /// <summary>Parks at an event that the broker has refused while it stored later ones.</summary>
    private void RequireNoGap(Claim claim, ProjectionBatch batch)
    {
        foreach (var gap in claim.Memory.Gaps)
        {
            foreach (var missing in gap.Within(batch.Events))
            {
                if (MessageOf(claim.Producer, missing, transactionEvents: null) is { } message)
                    throw new PoisonEventException(outlet.Name, missing.Recorded, new MessageRefusedException(message, gap.Explanation));
            }
        }
    }

    private List<OutgoingMessage> Messages(Claim claim, ProjectionBatch batch, int first)
    {
        var messages = new List<OutgoingMessage>(batch.Events.Count - first);
        var countOf = EventCountsIn(batch);
        for (var at = first; at < batch.Events.Count; at++)
        {
            if (MessageOf(claim.Producer, batch.Events[at], countOf(batch.Events[at].Recorded)) is { } message)
                messages.Add(message);
        }
        return messages;
    }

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

        public required LogMemory Memory { get; init; }

        /// <summary>The last message that was there before.</summary>
        public LastMessage? Last { get; init; }

        /// <summary>Whether the event of <see cref="Last"/> was looked up in the journal.</summary>
        public bool IsVerified { get; set; }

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
