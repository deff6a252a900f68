using Daybook.Projections;

namespace Daybook.Core.Operations;

/// <summary>Operators read stale documents, because they look at a read model most when it has stopped.</summary>
internal static class Staleness
{
    /// <summary>Why the documents of a projection may be outdated, wrong or missing; null if they are current. It quotes no error, which
    /// could be about another tenant.</summary>
    public static string? Of(string projection, BookReport book)
    {
        var rows = book.Projections.Where(row => row.Projection.Name == projection && row.IsCurrent).ToList();
        var state = rows.Select(row => row.State).Where(each => each is not (ProjectionState.Running or ProjectionState.CatchingUp))
            .DefaultIfEmpty(ProjectionState.Running).Max();
        var behind = rows.Sum(row => row.Lag);
        var skipped = rows.Sum(row => row.Skipped);
        string?[] causes =
        [
            state == ProjectionState.Running ? null : $"is {state.ToString().ToLowerInvariant()}",
            behind == 0 ? null : $"is {Count(behind, "record")} behind",
            skipped == 0 ? null : $"has skipped {Count(skipped, "event")}",
            rows.Exists(row => row.IsOutOfOrder) ? "has applied events out of order" : null,
            rows.DistinctBy(row => row.Partition).Count() < book.Partitions.Count ? "does not report from every partition" : null,
        ];
        return string.Join(" and ", causes.OfType<string>()) is { Length: > 0 } why
            ? $"The projection {why}, so documents may be outdated or missing."
            : null;
    }

    private static string Count(long count, string noun) => FormattableString.Invariant($"{count:N0} {noun}{(count == 1 ? "" : "s")}");
}
