using System.Globalization;
using Daybook.Postgres.Schema;
using Daybook.Projections;
using Npgsql;

namespace Daybook.Postgres.Documents;

/// <summary>
/// Makes a query check the checkpoints of the version's current build in its own snapshot, because the server may have lost commits since
/// the projection wrote them. The result gets the verdict as its last column, and one row of nulls if it would otherwise have none.
/// </summary>
internal sealed class PositionCheck(SchemaName schema, ProjectionId projection)
{
    /// <summary>Whether the first row says that the build is behind.</summary>
    internal static bool HasFailed(NpgsqlDataReader row) => !row.GetBoolean(row.FieldCount - 1);

    /// <param name="command">A query whose first column is never null.</param>
    /// <param name="needed">The checkpoints by partition.</param>
    /// <returns>False if there is nothing to check.</returns>
    internal bool TryAdd(NpgsqlCommand command, JournalOffset[] needed)
    {
        var offsets = Array.ConvertAll(needed, static offset => offset.Value);
        if (offsets.Sum() is not (> 0 and var sum))
            return false;
        var first = command.Parameters.Count + 1;
        command.Parameters.Add(new NpgsqlParameter<long[]> { TypedValue = offsets });
        command.Parameters.Add(new NpgsqlParameter<long> { TypedValue = sum });
        command.Parameters.Add(new NpgsqlParameter<string> { TypedValue = projection.Name });
        command.Parameters.Add(new NpgsqlParameter<int> { TypedValue = projection.Version });
        // The one row of the verdict is the outer side of a nested loop, so the rows keep their order.
        command.CommandText = string.Create(CultureInfo.InvariantCulture, $"""
            select found.*, verdict.holds from (
                select coalesce(sum(least(c.next_offset, coalesce((${first})[c.partition + 1], 0))), 0) >= ${first + 1} as holds
                from {schema}.checkpoints c
                where c.projection = ${first + 2} and c.version = ${first + 3}
                    and c.build = (select build from {schema}.projections where name = ${first + 2} and version = ${first + 3})) verdict
            left join (
            {command.CommandText}
            ) found on true
            """);
        return true;
    }
}
