using Daybook.Core.Model;
using Daybook.Core.Operations;
using Daybook.Core.Partition;
using Daybook.Core.Rpc;
using Daybook.Dashboard.Books;
using Daybook.Projections;

namespace Daybook.Dashboard.Actions;

/// <summary>The actions: what each is recorded as, and how it is done.</summary>
internal sealed class BookActions(ShownBook book, BookWatch watch)
{
    public static OperatorAction Describe(Resumption asked) => new("", asked.Skip is null ? "retry" : "skip")
    {
        Projection = asked.Projection, Partition = asked.Partition,
        Position = asked is { Partition: { } partition, Skip: { } offset } ? PositionOf(partition, offset) : null,
    };

    public static OperatorAction Describe(Truncation asked) =>
        new("", "truncate") { Partition = asked.Partition, Position = PositionOf(asked.Partition, asked.Before) };

    public static OperatorAction Describe(Rebuild asked) => new("", "rebuild") { Projection = asked.Projection };

    public static OperatorAction Describe(Move asked) => new("", "move") { Partition = asked.Partition, Process = asked.Process };

    public static OperatorAction Describe(Settlement asked) => new("", "settle") { Partition = asked.Partition };

    public async ValueTask<ActionResult> ResumeAsync(Resumption asked, BookClient client, CancellationToken cancellationToken)
    {
        var skip = asked.Skip is { } offset ? new JournalOffset(offset) : default(JournalOffset?);
        if (asked.Partition is { } partition)
            await client.Partitions.QueryAsync(new ResumeQuery(asked.Projection, new PartitionId(partition), skip), cancellationToken)
                .ConfigureAwait(false);
        else if (skip is null)
            await RetryAsync(asked.Projection, client, cancellationToken).ConfigureAwait(false);
        else
            throw new DaybookException(ErrorCode.InvalidArgument, "Name the partition of the event that is to be skipped.");
        return new ActionResult();
    }

    public static async ValueTask<ActionResult> TruncateAsync(Truncation asked, BookClient client, CancellationToken cancellationToken)
    {
        var kept = await client.TruncateAsync(new PartitionId(asked.Partition), new JournalOffset(asked.Before),
            cancellationToken).ConfigureAwait(false);
        return new ActionResult(kept.Value >= asked.Before ? null
            : $"Records are kept from {kept.Value} on. The next owner, or the command window, still needs those after it; try again " +
                "later.");
    }

    public static async ValueTask<ActionResult> SettleAsync(Settlement asked, BookClient client, CancellationToken cancellationToken)
    {
        await client.Partitions.QueryAsync(new InDoubtQuery(new PartitionId(asked.Partition), asksAgain: true), cancellationToken)
                    .ConfigureAwait(false);
        return new ActionResult();
    }

    public async ValueTask<ActionResult> RebuildAsync(Rebuild asked, BookClient client, CancellationToken cancellationToken)
    {
        var builds = book.Builds ?? throw new DaybookException(ErrorCode.InvalidArgument,
            "The read models of this book cannot be rebuilt while it runs: that takes PostgreSQL. Raise the version of the projection " +
            "instead.");
        await builds.RebuildAsync(asked.Projection, cancellationToken).ConfigureAwait(false);
        return new ActionResult();
    }

    public async ValueTask<ActionResult> MoveAsync(Move asked, BookClient client, CancellationToken cancellationToken)
    {
        var mover = book.Mover
            ?? throw new DaybookException(ErrorCode.InvalidArgument,
                "One process owns all partitions of this book. They move only on silos.");
        RequestCheck.Partition(new PartitionId(asked.Partition), client.Partitions.Map.Count);
        var partitions = (await watch.LookNowAsync(cancellationToken).ConfigureAwait(false)).Report.Partitions;
        var beside = partitions.FirstOrDefault(partition => partition.OwnedBy == asked.Process)
            ?? throw new DaybookException(ErrorCode.InvalidArgument,
                $"'{asked.Process}' owns no partition at the moment, so no partition can be moved to it.");
        await mover.MoveAsync(new PartitionId(asked.Partition), beside.Partition, cancellationToken).ConfigureAwait(false);
        return new ActionResult();
    }

    /// <summary>Tries again wherever a projection is parked.</summary>
    private async Task RetryAsync(string projection, BookClient client, CancellationToken cancellationToken)
    {
        var look = await watch.LookNowAsync(cancellationToken).ConfigureAwait(false);
        var runs = look.Report.Projections.Where(status => status.Projection.Name == projection).ToList();
        if (runs.Count == 0)
            throw new DaybookException(ErrorCode.UnknownType, $"No projection or reaction '{projection}' runs in this book.");
        foreach (var parked in runs.Where(status => status.State == ProjectionState.Parked).Select(status => status.Partition).Distinct())
        {
            try
            {
                await client.Partitions.QueryAsync(new ResumeQuery(projection, parked, null), cancellationToken).ConfigureAwait(false);
            }
            catch (DaybookException e) when (e.Code == ErrorCode.InvalidArgument)
            {
                // it has gone on meanwhile
            }
        }
    }

    private static string PositionOf(int partition, long offset) =>
        new Position(new PartitionId(partition), new JournalOffset(offset)).ToString();
}
