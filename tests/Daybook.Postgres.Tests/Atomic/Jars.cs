using Daybook.EntityFrameworkCore;
using Daybook.Marten;
using Daybook.Projections;
using Marten;
using Microsoft.EntityFrameworkCore;

namespace Daybook.Postgres.Tests.Atomic;

// Jars that may be overdrawn, so that all of them together always hold nothing.
[EventType("jar.poured.v1")]
public sealed record Poured(int Amount);

[Aggregate("jar")]
public sealed record Jar(int Amount)
{
    public static Jar Create(Poured e) => new(e.Amount);

    public Jar Apply(Poured e) => new(Amount + e.Amount);
}

public sealed record Pour(string From, string To, int Amount);

public static class JarHandlers
{
    public static Decision Handle(Pour c, Jar? from, Jar? to) =>
        Decision.On(c.From).Emit(new Poured(-c.Amount)).On(c.To).Emit(new Poured(c.Amount));
}

public sealed record JarLevel(int Amount, int Changes);

[Projection(Name, Order = ProjectionOrder.ByCommand)]
public class JarLevels : IDocumentProjection<JarLevel>
{
    public const string Name = "jars";
    public const int Poison = 666;

    public IEnumerable<string> KeysOf(ProjectedEvent projected) => [projected.Recorded.Stream.Value];

    public JarLevel? Apply(string key, JarLevel? document, ProjectedEvent projected) => projected.Body is Poured { Amount: not Poison } e
        ? new((document?.Amount ?? 0) + e.Amount, (document?.Changes ?? 0) + 1)
        : throw new InvalidOperationException("This jar is cursed.");
}

[Projection(Name)]
public sealed class OrdinaryJarLevels : JarLevels;

[Projection(Name, Order = ProjectionOrder.ByPartition)]
public sealed class UnorderedJarLevels : JarLevels;

[Projection(Name, Version = 2, Order = ProjectionOrder.ByCommand)]
public sealed class LaterJarLevels : JarLevels;

public sealed class JarRow
{
    public required string Id { get; init; }

    public int Amount { get; set; }

    public int Changes { get; set; }

    public void Add(ProjectedEvent projected) => (Amount, Changes) = (Amount + ((Poured)projected.Body).Amount, Changes + 1);
}

public sealed class Pantry(DbContextOptions<Pantry> options) : DbContext(options)
{
    public DbSet<JarRow> Jars => Set<JarRow>();
}

[Projection(JarLevels.Name, Order = ProjectionOrder.ByCommand)]
public sealed class JarEntities(DbContextOptions<Pantry> options) : EntityProjection<Pantry>(options)
{
    protected override async ValueTask ApplyAsync(Pantry context, ProjectedEvent projected, CancellationToken cancellationToken)
    {
        var id = projected.Recorded.Stream.Value;
        (await context.Jars.FindAsync([id], cancellationToken) ?? context.Add(new JarRow { Id = id }).Entity).Add(projected);
    }
}

[Projection(JarLevels.Name, Order = ProjectionOrder.ByCommand)]
public sealed class JarDocuments : MartenProjection
{
    protected override void Configure(StoreOptions options) => options.Schema.For<JarRow>();

    protected override async Task ApplyAsync(IDocumentOperations operations, ProjectedEvent projected, CancellationToken cancellationToken)
    {
        var id = projected.Recorded.Stream.Value;
        var row = await operations.LoadAsync<JarRow>(id, cancellationToken) ?? new JarRow { Id = id };
        row.Add(projected);
        operations.Store(row);
    }
}
