namespace Daybook.Core.Operations;

/// <summary>The list of partitions, and the details of one.</summary>
internal static class PartitionQueries
{
    private const int MaxRows = 200;

    public static Query<PartitionPage> List { get; } =
        Query.OfRunningBook("api/partitions?[from]&[count]", PartitionJson.Default.PartitionPage, ListAsync);

    public static Query<PartitionReport> Details { get; } =
        Query.OfRunningBook("api/partitions/{partition:int}", PartitionJson.Default.PartitionReport, DetailsAsync);

    private static async Task<PartitionPage> ListAsync(RunningBook book, QueryArguments arguments, CancellationToken cancellationToken)
    {
        var from = Math.Max(0, arguments.Optional<int>("from") ?? 0);
        var count = Math.Clamp(arguments.Optional<int>("count") ?? MaxRows, 0, MaxRows);
        var look = await book.Watch.LookAsync(cancellationToken).ConfigureAwait(false);
        var lags = look.Report.Projections.ToLookup(projection => projection.Partition, projection => projection.Lag);
        var rows = look.Report.Partitions.Skip(from).Take(count).Select(status => new PartitionRow(
            status.Partition.Value, status.OwnedBy, status.Epoch?.Value, status.Head?.Value, look.Recorded([status]),
            lags[status.Partition].DefaultIfEmpty().Max(), status.LockWaits, look.TroubleOf(status),
            look.Load.Partitions[status.Partition.Value]));
        var map = (await book.ConnectedAsync(cancellationToken).ConfigureAwait(false)).Partitions.Map;
        return new PartitionPage(look.Report.Partitions.Count, from, [.. rows], map.Rule.ToStored());
    }

    private static async Task<PartitionReport> DetailsAsync(RunningBook book, QueryArguments arguments, CancellationToken cancellationToken)
    {
        var look = await book.Watch.LookAsync(cancellationToken).ConfigureAwait(false);
        var (partitions, number) = (look.Report.Partitions, arguments.Required<int>("partition"));
        var status = partitions.ElementAtOrDefault(number)
            ?? throw arguments.NotFound($"The book has {partitions.Count} partitions, numbered from 0; there is no partition {number}.");
        var others = partitions.Select(each => each.OwnedBy).OfType<string>().Where(other => other != status.OwnedBy).Distinct();
        var projections = look.Report.Projections.Where(each => each.Partition == status.Partition)
            .Select(each => new ProjectionRow(each.Projection.Label, $"{each.State}", each.Checkpoint.Value, each.Lag, each.Error));
        var waits = status.LockWaits == 0
            ? []
            : await book.QueryAsync(new LockWaitsQuery(status.Partition), cancellationToken).ConfigureAwait(false);
        return new PartitionReport(
            status.OwnedBy, status.Epoch?.Value, status.Head?.Value, look.TroubleOf(status), [.. others.Order(StringComparer.Ordinal)],
            [.. projections], [.. waits.Select(wait => new LockWaitRow(wait.Stream.Value, wait.Holder, wait.Waiting))],
            await JournalAsync(book, status.Partition, cancellationToken).ConfigureAwait(false), look.Load.Partitions[number])
        {
            Address = book.Stored is { } stored
                ? await stored.AddressOfAsync(status.Partition, status.OwnedBy, cancellationToken).ConfigureAwait(false)
                : null,
        };
    }

    private static async Task<JournalReport?> JournalAsync(RunningBook book, PartitionId partition, CancellationToken cancellationToken) =>
        await book.ReadJournalAsync(partition, cancellationToken).ConfigureAwait(false) is { } journal
            ? JournalReport.Of(
                journal.Start, journal.RecoveryPoint, await journal.ReadLedgersAsync(cancellationToken).ConfigureAwait(false))
            : null;
}
