using System.Collections.Concurrent;

namespace Daybook.Core.Operations;

/// <summary>
/// Finds what a command has led to: its events, the commands that these have caused, and so on. Nothing in the journals points forward, so
/// it reads what was recorded since, within limits.
/// </summary>
internal sealed class TrailSearch(BookClient book, TimeProvider time)
{
    private const int AtOnce = 8;
    private const int BatchRecords = 1000;

    /// <summary>How far each partition is read.</summary>
    private const int MostRecords = 20_000;

    private static readonly TimeSpan s_timeout = TimeSpan.FromSeconds(1.5);

    /// <summary>The clocks of two owners may differ by that.</summary>
    private static readonly TimeSpan s_skew = TimeSpan.FromSeconds(1);

    /// <summary>The trail of the command <c>id</c>. One that the book has forgotten needs the position <c>at</c> of an event.</summary>
    public static Query<CommandTrail> Trail { get; } = Query.OfRunningBook(
        "api/commands/{id:guid}?[at]", StreamJson.Default.CommandTrail,
        async (book, arguments, token) => await new TrailSearch(await book.ConnectedAsync(token).ConfigureAwait(false), book.Time)
            .FindAsync(new CommandId(arguments.Required<Guid>("id")), arguments.Text("at"), token).ConfigureAwait(false));

    /// <param name="id">The command.</param>
    /// <param name="at">The position of one of its events; null to ask what became of it.</param>
    /// <param name="cancellationToken">Stops searching.</param>
    private async Task<CommandTrail> FindAsync(CommandId id, string? at, CancellationToken cancellationToken)
    {
        var outcome = await book.OutcomeOfAsync(id, null, cancellationToken).ConfigureAwait(false);
        var position = at is null ? (outcome as Outcome.Accepted)?.Position : PositionOf(at);
        if (position is not { } place)
            return new CommandTrail(id.Value, TextOf(outcome), null, [], IsComplete: true);
        var end = (await book.Partitions.RangeAsync(place.Partition, cancellationToken).ConfigureAwait(false)).End;
        var decided = await TimeAtAsync(place.Partition, place.Offset, end, cancellationToken).ConfigureAwait(false) ?? time.GetUtcNow();
        var (events, isComplete) = await SinceAsync(decided - s_skew, id, cancellationToken).ConfigureAwait(false);
        var cause = events.FirstOrDefault(each => each.Metadata.CommandId == id)?.Metadata.CausationId;
        return new CommandTrail(id.Value, TextOf(outcome), cause, Order(id, events), isComplete);
    }

    /// <summary>The events since a time that belong to the command, or to one that something has caused.
    /// What follows from a command mostly follows soon.</summary>
    private async Task<(ConcurrentBag<RecordedEvent> Events, bool IsComplete)> SinceAsync(DateTimeOffset since, CommandId id,
        CancellationToken cancellationToken)
    {
        var (found, isComplete) = (new ConcurrentBag<RecordedEvent>(), true);
        using var late = new CancellationTokenSource(s_timeout, time);
        using var ending = CancellationTokenSource.CreateLinkedTokenSource(late.Token, cancellationToken);
        var partitions = Enumerable.Range(0, book.Partitions.Map.Count).Select(number => new PartitionId(number));
        try
        {
            await Parallel.ForEachAsync(partitions,
                new ParallelOptions { MaxDegreeOfParallelism = AtOnce, CancellationToken = ending.Token }, async (partition, token) =>
            {
                if (!await ReadAsync(partition, token).ConfigureAwait(false))
                    isComplete = false;
            }).ConfigureAwait(false);
            return (found, isComplete);
        }
        catch (Exception e) when (!cancellationToken.IsCancellationRequested && e is OperationCanceledException or DaybookException)
        {
            return (found, false);
        }

        async Task<bool> ReadAsync(PartitionId partition, CancellationToken token)
        {
            var end = (await book.Partitions.RangeAsync(partition, token).ConfigureAwait(false)).End;
            var next = await FirstSinceAsync(partition, since, token).ConfigureAwait(false);
            for (var last = next.Plus(MostRecords); next < end && next < last;)
            {
                var batch = await book.Partitions.ReadFeedAsync(partition, next, BatchRecords, token).ConfigureAwait(false);
                foreach (var recorded in batch.Events.Where(each => each.Metadata.CommandId == id || each.Metadata.CausationId is not null))
                    found.Add(recorded);
                next = batch.Next;
            }
            return next >= end;
        }
    }

    /// <summary>The first record that may be as late as a time.</summary>
    private async Task<JournalOffset> FirstSinceAsync(PartitionId partition, DateTimeOffset since, CancellationToken cancellationToken)
    {
        var range = await book.Partitions.RangeAsync(partition, cancellationToken).ConfigureAwait(false);
        var (low, high) = (range.Start, range.End);
        while (low < high)
        {
            var middle = low.Plus((high.Value - low.Value) / 2);
            if (await TimeAtAsync(partition, middle, high, cancellationToken).ConfigureAwait(false) < since)
                low = middle.Plus(1);
            else
                high = middle;
        }
        return low;
    }

    /// <summary>When the first event of some records was decided; null when they have none.</summary>
    private async Task<DateTimeOffset?> TimeAtAsync(PartitionId partition, JournalOffset from, JournalOffset end,
        CancellationToken cancellationToken)
    {
        while (from < end)
        {
            var batch = await book.Partitions.ReadFeedAsync(partition, from, 1, cancellationToken).ConfigureAwait(false);
            if (batch.Events.Count > 0)
                return batch.Events[0].Metadata.Time;
            from = batch.Next;
        }
        return null;
    }

    private static List<CausedCommand> Order(CommandId first, IEnumerable<RecordedEvent> events)
    {
        var commands = events.GroupBy(each => each.Metadata.CommandId).ToDictionary(group => group.Key,
            group => group.OrderBy(each => each.Metadata.Time)
            .ThenBy(each => each.Stream.Value, StringComparer.Ordinal).ThenBy(each => each.Version).ToList());
        var caused = commands.Where(command => command.Key != first).ToLookup(command => command.Value[0].Metadata.CausationId);
        var (ordered, seen) = (new List<CausedCommand>(), new HashSet<CommandId>());
        Add(first, 0);
        return ordered;

        void Add(CommandId id, int depth)
        {
            if (!seen.Add(id) || !commands.TryGetValue(id, out var its))
                return;
            ordered.Add(new CausedCommand(id.Value, depth, [.. its.Select(EventRow.Of)]));
            foreach (var next in caused[id.ToString()].OrderBy(command => command.Value[0].Metadata.Time))
                Add(next.Key, depth + 1);
        }
    }

    private static string? TextOf(Outcome? outcome) => outcome switch
    {
        Outcome.Accepted => "accepted",
        Outcome.Rejected rejected => $"rejected: {rejected.Detail ?? rejected.Reason}",
        Outcome.Conflict conflict => $"in conflict: {conflict.Stream} is at version {conflict.Actual}",
        Outcome.InDoubt doubt => $"in doubt: {doubt.Cause}",
        _ => null,
    };

    /// <exception cref="DaybookException"><see cref="ErrorCode.InvalidArgument"/>: the text is no position.</exception>
    private Position PositionOf(string text) =>
        Position.TryParse(text, out var position) && position.Partition.Value < book.Partitions.Map.Count
        ? position
        : throw new DaybookException(ErrorCode.InvalidArgument,
            $"'{text}' is not a valid position. Specify the partition and offset, as in 2@57.");
}
