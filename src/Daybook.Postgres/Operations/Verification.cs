using System.Data;
using System.Globalization;
using Daybook.Postgres.Builds;
using Daybook.Postgres.Schema;
using Daybook.Postgres.Verifying;
using Daybook.Postgres.Watching;
using Daybook.Postgres.Writing;
using Daybook.Projections;
using Npgsql;

namespace Daybook.Postgres.Operations;

/// <summary>
/// Folds the journal into a shadow and compares the rows at the same offsets of every partition, while projections keep running. The shadow
/// first folds to the build's current checkpoints. A database snapshot is then taken and held, the shadow folds to its checkpoints, and the
/// two are compared.
/// </summary>
internal static class Verification
{
    /// <returns>Whether the rows are what the events make.</returns>
    internal static async Task<bool> RunAsync(
        OperationContext context, string name, int? version, int? number, int sample, CancellationToken cancellationToken)
    {
        if (sample is < 1 or > 100)
            throw new DaybookException(ErrorCode.InvalidArgument, $"The sample must be from 1 % to 100 % of the keys, not {sample} %.");
        await using var connection = await context.OpenAsync(cancellationToken).ConfigureAwait(false);
        var builds = await context.BuildsAsync(connection, name, cancellationToken).ConfigureAwait(false);
        var build = OperationContext.Pick(builds, version, number, OperationContext.ShownOf, "");
        if (build.Kind == ProjectionKind.Raw)
            throw new DaybookException(ErrorCode.InvalidArgument,
                $"Projection {build.Key.Projection} is raw: it creates its own tables, which this command cannot verify.");
        if (build.State == BuildState.Shadow)
            throw new DaybookException(ErrorCode.InvalidArgument, $"Projection {build.Key} is a shadow, built only for a comparison.");
        var turn = $"daybook verify {context.Schema.Name}.{name}";
        if (await connection.ScalarAsync("select pg_try_advisory_lock(hashtextextended($1, 0))", cancellationToken, turn)
            .ConfigureAwait(false) is not true)
            throw new DaybookException(ErrorCode.Unavailable,
                $"Another verification of projection '{name}' is running. Try again when it has finished.");
        try
        {
            return await VerifyAsync(context, connection, build, sample, cancellationToken).ConfigureAwait(false);
        }
        finally
        {
            if (connection.State == ConnectionState.Open) // the session may live on in the application's pool
                await connection.ExecuteAsync("select pg_advisory_unlock(hashtextextended($1, 0))", CancellationToken.None, turn)
                    .ConfigureAwait(false);
        }
    }

    private static async Task<bool> VerifyAsync(OperationContext context, NpgsqlConnection connection, BuildRow build, int sample,
        CancellationToken cancellationToken)
    {
        var rows = await BuildRows.OfAsync(connection, context.Schema, build, cancellationToken).ConfigureAwait(false);
        var shadow = new ShadowBuild(context, connection, build);
        await shadow.OrderAsync(sample, cancellationToken).ConfigureAwait(false);
        try
        {
            await shadow.ReachAsync(cancellationToken).ConfigureAwait(false);
            await using var snapshot = await context.OpenAsync(cancellationToken).ConfigureAwait(false);
            await using var held = await snapshot.BeginMarkedAsync(cancellationToken, isolation: IsolationLevel.RepeatableRead)
                .ConfigureAwait(false);
            var checkpoints = await CheckpointsAsync(context, snapshot, build.Key, cancellationToken).ConfigureAwait(false);
            await shadow.RaiseAsync(checkpoints, cancellationToken).ConfigureAwait(false);
            await shadow.ReachAsync(cancellationToken).ConfigureAwait(false);
            await using var unlimited = await connection.BeginMarkedAsync(cancellationToken).ConfigureAwait(false);
            var (first, keys) = await RowComparison.CompareAsync(
                rows.ReadAsync(snapshot, build.Key, sample, cancellationToken),
                rows.ReadAsync(connection, shadow.Key, sample, cancellationToken), cancellationToken)
                .ConfigureAwait(false);
            var by = first is null ? null
                : await rows.EventOfAsync(connection, shadow.Key, first.Key, cancellationToken).ConfigureAwait(false);
            var matches = await ReportAsync(context.Output, build, first, by, keys, checkpoints).ConfigureAwait(false);
            if (await OrderNoteAsync(context, snapshot, build.Key, checkpoints.Count, cancellationToken).ConfigureAwait(false) is { } note)
                await context.Output.WriteLineAsync(note).ConfigureAwait(false);
            return matches;
        }
        finally
        {
            await shadow.DropAsync().ConfigureAwait(false);
        }
    }

    /// <summary>Why correct code can give other rows in another build; null if it cannot.</summary>
    private static async Task<string?> OrderNoteAsync(
        OperationContext context, NpgsqlConnection snapshot, BuildKey build, int partitions, CancellationToken cancellationToken) =>
        await new PositionCommands(build, context.Schema).ReadAsync(snapshot, cancellationToken).ConfigureAwait(false) switch
        {
            "" when partitions > 1 => "This build runs by partition, so rows that depend on the order of several streams can differ in a "
                + "rebuild. A rebuild follows the book's order, unless the projection opts out.",
            var position when position.StartsWith(StoredOrder.Left, StringComparison.Ordinal) =>
                "This build left the book's order while a partition was parked. A rebuild follows the order again.",
            _ => null,
        };

    private static async Task<bool> ReportAsync(
        TextWriter output, BuildRow build, RowDifference? first, string? by, long keys, List<(int Partition, long Offset)> checkpoints)
    {
        var where = string.Join(", ", checkpoints.Select(c => string.Create(CultureInfo.InvariantCulture, $"{c.Partition}@{c.Offset}")));
        if (first is null)
        {
            await output.WriteLineAsync(string.Create(CultureInfo.InvariantCulture,
                $"Projection {build.Key} matches its events: {keys:N0} rows compared, at {where}."))
                .ConfigureAwait(false);
            return true;
        }
        string[] lines =
        [
            $"Projection {build.Key} is not what its events make, at {where}. The first row that differs, by key:",
            $"  key:     {first.Key}",
            $"  stored:  {first.Stored ?? "no row"}",
            $"  folded:  {first.Folded ?? "no row"}",
            "  event:   " +
                (by ?? (build.Kind == ProjectionKind.Schema ? "not known for this kind of projection" : "no event has changed this row")),
            $"To have all of it made again: projections rebuild {build.Key.Projection.Name}",
        ];
        foreach (var line in lines)
            await output.WriteLineAsync(line).ConfigureAwait(false);
        return false;
    }

    private static Task<List<(int Partition, long Offset)>> CheckpointsAsync(
        OperationContext context, NpgsqlConnection snapshot, BuildKey build, CancellationToken cancellationToken) => snapshot.QueryAsync(
        $"select partition, next_offset from {context.Schema}.checkpoints where projection = $1 and version = $2 and build = $3 order by 1",
        row => (row.GetInt32(0), row.GetInt64(1)),
        cancellationToken, build.Projection.Name, build.Projection.Version, build.Number);
}
