using Daybook.Postgres.Builds;
using Daybook.Postgres.Schema;
using Daybook.Postgres.Writing;
using Daybook.Projections;

namespace Daybook.Postgres.Operations;

/// <summary>A run, and whether readers see its build.</summary>
internal sealed record KnownRun(RunRow Run, bool IsCurrent)
{
    /// <summary>The stored view of its build; null for a reaction, and before the first batch.</summary>
    public ProjectionOrder? Order { get; init; }

    /// <exception cref="DaybookException"><see cref="ErrorCode.UnknownType"/>: there is no projection or reaction of that name.</exception>
    public static async Task<IReadOnlyList<KnownRun>> ReadAsync(OperationContext context, string? name, CancellationToken cancellationToken)
    {
        await using var connection = await context.OpenAsync(cancellationToken).ConfigureAwait(false);
        var builds = await BuildRow.ReadAsync(connection, context.Schema, cancellationToken).ConfigureAwait(false);
        var others = builds.Where(build => !build.IsCurrent).Select(build => (build.Key.Projection, build.Key.Number)).ToHashSet();
        var names = await connection.ScalarAsync(
            $"select array_agg(distinct projection order by projection) from {context.Schema}.checkpoints where $1 = '' or projection = $1",
            cancellationToken, name ?? "").ConfigureAwait(false) as string[];
        if (names is null && name is not null)
            throw new DaybookException(ErrorCode.UnknownType, $"Nothing named '{name}' has run yet.");
        var runs = new List<KnownRun>();
        foreach (var each in names ?? [])
            runs.AddRange((await RunRow.ReadAsync(connection, context.Schema, each, cancellationToken).ConfigureAwait(false))
                .Select(run => new KnownRun(run, !others.Contains(run.Build))));
        var orders = new Dictionary<(ProjectionId, int), ProjectionOrder?>();
        foreach (var build in builds.Select(row => row.Key))
        {
            var position = await new PositionCommands(build, context.Schema).FindAsync(connection, cancellationToken).ConfigureAwait(false);
            orders[(build.Projection, build.Number)] = StoredOrder.ViewOf(position);
        }
        return runs.ConvertAll(run => run with { Order = orders.GetValueOrDefault(run.Run.Build) });
    }
}
