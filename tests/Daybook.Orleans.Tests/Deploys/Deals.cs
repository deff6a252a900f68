using Daybook.Postgres.Raw;
using Daybook.Projections;
using Npgsql;

namespace Daybook.Orleans.Tests.Deploys;

[EventType("deals.signed.v1")]
public sealed record Signed(int Deal);

public sealed record Sign(string Buyer, string Seller, int Deal);

public sealed record Party
{
    public static Party Create(Signed e) => new();
}

/// <summary>Each deal has two new parties, so it adds two entries to every list.</summary>
public static class DealHandlers
{
    public static Decision Handle(Sign c, Party? buyer, Party? seller) =>
        Decision.On(c.Buyer).Emit(new Signed(c.Deal)).On(c.Seller).Emit(new Signed(c.Deal));
}

public sealed record Line(int Times, int Version);

public sealed record WholeLine(int Times);

/// <summary>Makes the projections of one process fail.</summary>
public sealed class Brake
{
    private volatile Func<Exception>? _failure;

    /// <summary>They retry until the brake is released.</summary>
    public static Brake Holding() => new() { _failure = () => new TimeoutException("The brake is on.") };

    public static Brake Parking() => new() { _failure = () => new InvalidOperationException("This release has a bug.") };

    public void Release() => _failure = null;

    public void Check()
    {
        if (_failure is { } failure)
            throw failure();
    }
}

public abstract class Lines(Brake brake, int version) : IDocumentProjection<Line>
{
    public IEnumerable<string> KeysOf(ProjectedEvent projected) => projected.Body is Signed ? [projected.Recorded.Stream.Value] : [];

    public Line? Apply(string key, Line? document, ProjectedEvent projected)
    {
        brake.Check();
        return new((document?.Times ?? 0) + 1, version);
    }
}

[Projection("lines")]
public sealed class Lines1(Brake brake) : Lines(brake, 1);

/// <summary>Other code with the same declared version.</summary>
[Projection("lines")]
public sealed class ChangedLines(Brake brake) : Lines(brake, 3);

[Projection("lines", Version = 2)]
public sealed class Lines2(Brake brake) : Lines(brake, 2);

[Projection("lines", Version = 2, ServePreviousVersion = true)]
public sealed class PatientLines2(Brake brake) : Lines(brake, 2);

public abstract class WholeLines : IDocumentProjection<WholeLine>
{
    public IEnumerable<string> KeysOf(ProjectedEvent projected) => projected.Body is Signed ? [projected.Recorded.Stream.Value] : [];

    public WholeLine? Apply(string key, WholeLine? document, ProjectedEvent projected) => new((document?.Times ?? 0) + 1);
}

[Projection("whole", Order = ProjectionOrder.ByCommand)]
public sealed class WholeLines1 : WholeLines;

[Projection("whole", Version = 2, Order = ProjectionOrder.ByCommand)]
public sealed class WholeLines2 : WholeLines;

/// <summary>Its table has no key, so an event that is applied twice shows in the count.</summary>
public abstract class Rows(int version) : IRawProjection
{
    public async ValueTask CreateAsync(NpgsqlConnection connection, string schema, CancellationToken cancellationToken = default)
    {
        await using var create = new NpgsqlCommand($"create table {schema}.rows_{version} (party text)", connection);
        await create.ExecuteNonQueryAsync(cancellationToken);
    }

    public async ValueTask ApplyAsync(
        NpgsqlConnection connection, string schema, ProjectionBatch batch, CancellationToken cancellationToken = default)
    {
        await using var insert = new NpgsqlCommand($"insert into {schema}.rows_{version} select unnest($1)", connection);
        insert.Parameters.AddWithValue(batch.Events.Where(e => e.Body is Signed).Select(e => e.Recorded.Stream.Value).ToArray());
        await insert.ExecuteNonQueryAsync(cancellationToken);
    }
}

[Projection("rows")]
public sealed class Rows1() : Rows(1);

[Projection("rows", Version = 2)]
public sealed class Rows2() : Rows(2);
