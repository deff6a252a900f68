using System.ComponentModel.DataAnnotations;
using Daybook.Postgres.Tables;
using Daybook.Postgres.Tests.Support;
using Daybook.Projections;
using Daybook.Servers.Debian;
using Microsoft.EntityFrameworkCore;

namespace Daybook.Postgres.Tests.EntityFramework;

/// <summary>Reading what other projections have written, as docs/build/ef-core.md describes.</summary>
[Collection(SharedPostgresCollection.Name)]
[Integration]
public sealed class KeylessReadTests(SharedPostgres postgres)
{
    [SkippableFact(typeof(MissingToolException))]
    public async Task A_context_without_keys_reads_a_table_projection_through_its_view()
    {
        var database = await postgres.DatabaseAsync();
        await using var sinks = new Sinks();
        var writer = sinks.Open(database).Writer(new Rows());
        await writer.StartAsync(default, new Epoch(1));
        await writer.ApplyAsync(Batches.Of(0, new BalanceRow("a", 0.10m, 1), new BalanceRow("b", 5m, 1), new BalanceRow("a", 0.20m, 1)));

        await using var reads = new Reads(new DbContextOptionsBuilder<Reads>().UseNpgsql(database).Options);
        var found = await reads.Balances.Where(r => r.Amount < 1m).OrderBy(r => r.Account).ToListAsync();
        Assert.Equal([new BalanceRow("a", 0.30m, 2)], found);
    }

    internal sealed record BalanceRow([property: Key] string Account, decimal Amount, int Entries);

    [Projection("balance_rows")]
    private sealed class Rows : ITableProjection<BalanceRow>
    {
        public IEnumerable<RowChange<BalanceRow>> ChangesOf(ProjectedEvent projected) => [RowChange.Add((BalanceRow)projected.Body)];
    }

    private sealed class Reads(DbContextOptions<Reads> options) : DbContext(options)
    {
        public IQueryable<BalanceRow> Balances => Set<BalanceRow>();

        protected override void OnModelCreating(ModelBuilder modelBuilder) => modelBuilder.Entity<BalanceRow>(row =>
        {
            row.HasNoKey().ToView("projection_balance_rows", "daybook");
            row.Property(r => r.Account).HasColumnName("account");
            row.Property(r => r.Amount).HasColumnName("amount");
            row.Property(r => r.Entries).HasColumnName("entries");
        });
    }
}
