using Daybook.Postgres.Schema;
using Daybook.Postgres.Writing;
using Daybook.Projections;
using Npgsql;

namespace Daybook.Postgres.Raw;

/// <summary>One version of a projection that writes its own tables.</summary>
/// <param name="build">Its only build.</param>
/// <param name="code">What runs its statements.</param>
/// <param name="written">The class that the user wrote.</param>
internal sealed class RawTarget(BuildKey build, IRelationalProjection code, Type written) : IProjectionTarget
{
    public BuildKey Build => build;

    public string Kind => ProjectionKind.Raw;

    public string Shape { get; } = ProjectionShape.Events(written);

    public string? Table => null;

    public void CheckCode()
    {
        using var closed = new NpgsqlConnection();
        code.Check(closed);
    }

    public ValueTask CreateAsync(NpgsqlConnection connection, CancellationToken cancellationToken) =>
        code.CreateAsync(connection, cancellationToken);

    public IPartitionFold NewFold() =>
        new RawPartitionFold(build.Projection, (transaction, batch, token) => code.ApplyAsync(transaction.Connection!, batch, token));

    public Refold NewRefold(PostgresDatabase database) => new RawRefill(database, build, code);

    // It creates its own tables, so a second build would collide with the first. The commands refuse one.
    public IProjectionTarget Of(BuildKey other) =>
        throw new DaybookException(ErrorCode.InvalidArgument,
            $"Projection {build.Projection} is raw: it creates its own tables, so it has one build per version.");
}
