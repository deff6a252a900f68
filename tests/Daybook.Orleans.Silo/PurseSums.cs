using System.ComponentModel.DataAnnotations;
using Daybook.Postgres.Tables;
using Daybook.Projections;

namespace Daybook.Orleans.Silo;

public sealed record PurseSum([property: Key] int Id, long Coins, long Changes);

/// <summary>
/// The sum of all changes of purses after their first filling. A batch writes the row once, so PostgreSQL checks every commit: part of a
/// payment would violate the constraint and park the projection.
/// </summary>
[Projection("purse_sum", Order = ProjectionOrder.ByCommand)]
public sealed class PurseSums : ITableProjection<PurseSum>
{
    public IEnumerable<RowChange<PurseSum>> ChangesOf(ProjectedEvent projected) =>
        projected is { Body: Changed changed, Recorded.Version.Value: > 1 } ? [RowChange.Add(new PurseSum(0, changed.By, 1))] : [];

    public IEnumerable<string> AlsoCreate(string table) => [$"alter table {table} add check (coins = 0)"];
}
