using Daybook.Projections;

namespace Daybook.Hosting;

/// <summary>
/// What the <c>progress</c> check reports about projections and reactions, in addition to those that <see cref="ProgressWatch"/> finds
/// stuck. Only partitions that are owned here count.
/// </summary>
internal static class ProjectionHealth
{
    /// <summary>Those that do not run at all, because their store is not open or they were never started.</summary>
    public static Dictionary<string, object> NotRunning(Book book)
    {
        var owned = OwnedPartitions(book);
        if (owned.Count > 0 && book.ReadModelsError is { } error)
            return new() { ["read models"] = error };
        var started = book.Projections.Status.Select(status => (status.Projection, status.Partition)).ToHashSet();
        var missing = from projection in book.Projections.Registered
                      from partition in owned
                      where !started.Contains((projection, partition))
                      select $"{NameOf(projection)} on partition {partition}";
        return missing.Distinct().ToDictionary(name => name, _ => (object)"was never started");
    }

    /// <summary>Those that run, but are retrying or have left events out.</summary>
    public static Dictionary<string, object> Degraded(Book book)
    {
        var (owned, found) = (OwnedPartitions(book), new Dictionary<string, object>());
        foreach (var status in book.Projections.Status.Where(status => owned.Contains(status.Partition) && !status.IsOff))
        {
            if (string.Join("; ", ProblemsOf(status)) is { Length: > 0 } problems)
                found[NameOf(status)] = $"{problems}.";
        }
        return found;
    }

    private static IEnumerable<string> ProblemsOf(ProjectionStatus status)
    {
        if (status.State != ProjectionState.Paused && status.Error?.TrimEnd('.') is { } error) // a pause has its own finding
            yield return status.State == ProjectionState.Retrying ? $"is retrying: {error}" : $"reports: {error}";
        if (status.Skipped > 0)
            yield return $"is missing {status.Skipped} skipped {(status.Skipped == 1 ? "event" : "events")}" +
                (status.Projection.IsReaction ? "" : " until it is rebuilt");
        if (status.DeadLetters > 0)
            yield return $"has {status.DeadLetters} dead letters to replay or drop";
    }

    private static HashSet<PartitionId> OwnedPartitions(Book book) =>
        [.. book.Partitions.Where(partition => partition.IsOwned).Select(partition => partition.Partition)];

    private static string NameOf(ProjectionId id) => $"{(id.IsReaction ? "reaction" : "projection")} {id.PlainName}";

    private static string NameOf(ProjectionStatus status) =>
        $"{NameOf(status.Projection)}{(status.IsCurrent ? "" : $" (build {status.Build}, not shown)")} on partition {status.Partition}";
}
