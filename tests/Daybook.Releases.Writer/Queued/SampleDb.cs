using Daybook.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore;

namespace Daybook.Releases.Queued;

/// <summary>An application's database that has only the outbox.</summary>
public sealed class SampleDb(DbContextOptions<SampleDb> options) : DbContext(options)
{
    protected override void OnModelCreating(ModelBuilder modelBuilder) => modelBuilder.AddDaybookOutbox();
}
