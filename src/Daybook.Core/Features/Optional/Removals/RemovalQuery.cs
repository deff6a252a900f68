using Daybook.Core.Log;
using Daybook.Core.Operations;

namespace Daybook.Core.Features;

/// <summary>The progress of unfinished redactions and other removals.</summary>
internal static class RemovalQuery
{
    public static Query<RemovalStatus[]> Unfinished { get; } = Query.OfRunningBook(
        "api/removals", RemovalJson.Default.RemovalStatusArray,
        (book, _, cancellationToken) => book.QueryAsync(new RemovalsQuery(default), cancellationToken));
}
