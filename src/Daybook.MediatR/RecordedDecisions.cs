using Daybook.Core.Log;

namespace Daybook.MediatR;

/// <summary>Reads what a command has recorded, for callers that ask for the decision.</summary>
internal sealed class RecordedDecisions(IDaybook book, BookCatalog catalog)
{
    /// <summary>The refusal of a command, or the events of an accepted one, except those that were deleted since.</summary>
    /// <exception cref="DaybookException">It was not decided, or nobody knows.</exception>
    internal async ValueTask<Decision> OfAsync<TCommand>(TCommand command, Outcome outcome, CancellationToken cancellationToken)
        where TCommand : notnull => outcome switch
        {
            Outcome.Accepted accepted => await EventsOfAsync(command, accepted, cancellationToken).ConfigureAwait(false),
            Outcome.Rejected rejected => Decision.Reject(rejected.Reason, rejected.Detail),
            Outcome.InDoubt doubt => throw new InDoubtException(ErrorCode.NotOwner,
                $"It is not known whether command {doubt.CommandId} took effect: {doubt.Cause}"),
            var other => throw new DaybookException(ErrorCode.VersionMismatch, $"The command was not decided: {other}"),
        };

    /// <summary>By aggregate and in order.</summary>
    private async ValueTask<Decision> EventsOfAsync<TCommand>(TCommand command, Outcome.Accepted accepted,
        CancellationToken cancellationToken)
        where TCommand : notnull
    {
        var streams = catalog.TargetsOf(command).Select(target => target.Stream).Distinct().ToArray();
        var events = streams.Length == 1
            ? await OfStreamAsync(streams[0], accepted, cancellationToken).ConfigureAwait(false)
            : await OfStreamsAsync(streams, accepted, cancellationToken).ConfigureAwait(false);
        // A tagged event is in the stream of each tag, but was emitted once.
        events.RemoveAll(e => e.Tags?.FirstOrDefault(tag => streams.Contains(new StreamId(tag))) is { } first && first != e.Stream.Value);
        var decision = Decision.Nothing;
        foreach (var e in events.OrderBy(e => Array.IndexOf(streams, e.Stream)).ThenBy(e => e.Version.Value))
        {
            if (await catalog.DecodeAsync(e, cancellationToken).ConfigureAwait(false) is { } body)
                decision = streams.Length == 1 ? decision.And(body) : decision.On(e.Stream).Emit(body);
        }
        return decision;
    }

    private CommandId RecordedIdOf(Outcome outcome) => book is TenantBook own ? outcome.CommandId.InScopeOf(own.Tenant) : outcome.CommandId;

    /// <summary>Ends at the first event that was deleted.</summary>
    private IAsyncEnumerable<RecordedEvent> ReadBackwardsAsync(StreamId stream, StreamVersion? from, CancellationToken cancellationToken) =>
        book.Streams.ReadAsync(stream, from, ReadDirection.Backwards, cancellationToken).UntilTruncated();

    /// <summary>Empty if the command's records were truncated.</summary>
    private async ValueTask<HashSet<PartitionId>> PartitionsOfAsync(Outcome.Accepted accepted, CancellationToken cancellationToken)
    {
        try
        {
            return [.. (await book.PositionsOfAsync(accepted, cancellationToken).ConfigureAwait(false)).Select(each => each.Partition)];
        }
        catch (DaybookException e) when (e.Code == ErrorCode.Truncated)
        {
            return [];
        }
    }

    private async ValueTask<List<RecordedEvent>> OfStreamAsync(StreamId stream, Outcome.Accepted accepted,
        CancellationToken cancellationToken)
    {
        var events = new List<RecordedEvent>();
        await foreach (var e in ReadBackwardsAsync(stream, accepted.Version, cancellationToken).ConfigureAwait(false))
        {
            if (e.Metadata.CommandId != RecordedIdOf(accepted))
                break;
            events.Add(e);
        }
        return events;
    }

    /// <summary>In each partition, one record holds all events of the command. It is found from the end, by the streams that reach it
    /// first.</summary>
    private async ValueTask<List<RecordedEvent>> OfStreamsAsync(StreamId[] streams, Outcome.Accepted accepted,
        CancellationToken cancellationToken)
    {
        var events = new List<RecordedEvent>();
        var partitions = await PartitionsOfAsync(accepted, cancellationToken).ConfigureAwait(false);
        var readers = new List<IAsyncEnumerator<RecordedEvent>>();
        try
        {
            foreach (var stream in streams)
            {
                readers.Add(ReadBackwardsAsync(stream, null, cancellationToken).GetAsyncEnumerator(cancellationToken));
                if (!await readers[^1].MoveNextAsync().ConfigureAwait(false)
                    || !partitions.Contains(readers[^1].Current.Position.Partition))
                    await LeaveAsync(readers, readers[^1]).ConfigureAwait(false);
            }
            foreach (var partition in readers.GroupBy(reader => reader.Current.Position.Partition).Select(group => group.ToList())
                .ToArray())
                await FindAsync(partition, RecordedIdOf(accepted), events).ConfigureAwait(false);
        }
        finally
        {
            foreach (var reader in readers)
                await reader.DisposeAsync().ConfigureAwait(false);
        }
        return events;
    }

    private static async ValueTask FindAsync(List<IAsyncEnumerator<RecordedEvent>> readers, CommandId id, List<RecordedEvent> events)
    {
        var before = events.Count;
        while (readers.MaxBy(reader => reader.Current.Position.Offset) is { } last)
        {
            if (last.Current.Metadata.CommandId == id)
                events.Add(last.Current);
            else if (events.Count > before)
                return;
            if (!await last.MoveNextAsync().ConfigureAwait(false))
                readers.Remove(last);
        }
    }

    private static ValueTask LeaveAsync(List<IAsyncEnumerator<RecordedEvent>> readers, IAsyncEnumerator<RecordedEvent> reader)
    {
        readers.Remove(reader);
        return reader.DisposeAsync();
    }
}
