using System.ComponentModel.DataAnnotations;
using Daybook.Core.Tests.Refolds;
using Daybook.EntityFrameworkCore;
using Daybook.Marten;
using Daybook.Postgres.Raw;
using Daybook.Postgres.Tables;
using Daybook.Projections;
using Marten;
using Microsoft.EntityFrameworkCore;
using Npgsql;

namespace Daybook.Postgres.Tests.Refolds;

public sealed record TakingsRow([property: Key] string Id, int Amount);

/// <summary>The amounts of all tenants by stall, email and note.</summary>
public sealed class Takings
{
    public required string Id { get; set; }

    public int Amount { get; set; }

    public static string[] KeysOf(Sold sold) => [sold.Stall, sold.Email ?? "nobody", sold.Note];

    /// <summary>The rows as <c>Sql.QueryAsync</c> prints them.</summary>
    public static string Of(IEnumerable<SaleLine> lines, params string[] others) => string.Join(' ', lines
        .SelectMany(line => KeysOf(line.Sold), (line, key) => (Key: key, line.Sold.Amount)).GroupBy(each => each.Key, each => each.Amount)
        .Select(each => $"{each.Key}|{each.Sum()}").Concat(others).Order(StringComparer.Ordinal));
}

[Projection("takings_table", Categories = ["sale"])]
public sealed class TakingsTable : ITableProjection<TakingsRow>
{
    public const string Poison = "poison";

    public IEnumerable<RowChange<TakingsRow>> ChangesOf(ProjectedEvent projected) => projected.Body switch
    {
        Sold { Note: Poison } => throw new InvalidOperationException("Not this one."),
        Sold sold => Takings.KeysOf(sold).Select(key => RowChange.Add(new TakingsRow(key, sold.Amount))),
        _ => [],
    };
}

/// <summary>Its table begins with a row.</summary>
public sealed class TakingsContext(DbContextOptions<TakingsContext> options) : DbContext(options)
{
    public const string FirstRow = "float|5";

    public DbSet<Takings> Takings => Set<Takings>();

    protected override void OnModelCreating(ModelBuilder modelBuilder) =>
        modelBuilder.Entity<Takings>().HasData(new Takings { Id = "float", Amount = 5 });
}

[Projection("takings_entities", Categories = ["sale"])]
public sealed class TakingsEntities(DbContextOptions<TakingsContext> options) : EntityProjection<TakingsContext>(options)
{
    protected override async ValueTask ApplyAsync(TakingsContext context, ProjectedEvent projected, CancellationToken cancellationToken)
    {
        if (projected.Body is not Sold sold)
            return;
        foreach (var key in Takings.KeysOf(sold))
        {
            var row = await context.Takings.FindAsync([key], cancellationToken) ?? context.Add(new Takings { Id = key }).Entity;
            row.Amount += sold.Amount;
        }
    }
}

[Projection("takings_marten", Categories = ["sale"])]
public sealed class TakingsDocuments : MartenProjection
{
    protected override void Configure(StoreOptions options) => options.Schema.For<Takings>();

    protected override async Task ApplyAsync(IDocumentOperations operations, ProjectedEvent projected, CancellationToken cancellationToken)
    {
        if (projected.Body is not Sold sold)
            return;
        foreach (var key in Takings.KeysOf(sold))
        {
            var before = await operations.LoadAsync<Takings>(key, cancellationToken);
            operations.Store(new Takings { Id = key, Amount = (before?.Amount ?? 0) + sold.Amount });
        }
    }
}

/// <summary>Its partitions write to the same rows.</summary>
[Projection("takings_raw", Categories = ["sale"], Order = ProjectionOrder.ByPartition)]
public sealed class TakingsRaw : IRawProjection
{
    public async ValueTask CreateAsync(NpgsqlConnection connection, string schema, CancellationToken cancellationToken = default)
    {
        await using var create = new NpgsqlCommand("create table if not exists takings_raw (id text primary key, amount int)", connection);
        await create.ExecuteNonQueryAsync(cancellationToken);
    }

    public async ValueTask ApplyAsync(
        NpgsqlConnection connection, string schema, ProjectionBatch batch, CancellationToken cancellationToken = default)
    {
        foreach (var sold in batch.Events.Select(each => each.Body).OfType<Sold>())
        {
            await using var add = new NpgsqlCommand(
                "insert into takings_raw as t select unnest($1), $2 on conflict (id) do update set amount = t.amount + $2", connection)
            {
                Parameters = { new() { Value = Takings.KeysOf(sold) }, new() { Value = sold.Amount } },
            };
            await add.ExecuteNonQueryAsync(cancellationToken);
        }
    }
}
