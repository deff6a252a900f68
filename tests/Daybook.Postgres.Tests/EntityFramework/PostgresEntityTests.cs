using Daybook.Postgres.Tests.Support;
using Daybook.Projections;
using Daybook.Servers.Debian;
using Microsoft.EntityFrameworkCore;
using Npgsql;

namespace Daybook.Postgres.Tests.EntityFramework;

[Collection(SharedPostgresCollection.Name)]
[Integration]
public sealed class PostgresEntityTests(SharedPostgres postgres) : EntityProjectionTests, IAsyncLifetime
{
    private readonly Sinks _sinks = new();

    protected override async Task<(IRelationalSink Sink, DbContextOptions<Shop> Options)> OpenAsync()
    {
        var database = await postgres.DatabaseAsync();
        // An application may have its own statements repeated; those of a projection must not be.
        var options = new DbContextOptionsBuilder<Shop>().UseNpgsql(database, o => o.EnableRetryOnFailure()).Options;
        return (_sinks.Open(database), options);
    }

    [SkippableFact(typeof(MissingToolException))]
    public async Task F8_connection_that_dies_between_two_entities_leaves_neither_them_nor_the_checkpoint()
    {
        var (sink, options) = await OpenAsync();
        var projection = new CustomerProjection(options);
        var writer = sink.Writer(projection);
        await writer.StartAsync(default, new Epoch(1));
        projection.Saved = async shop =>
        {
            projection.Saved = null;
            await Assert.ThrowsAsync<PostgresException>(
                () => shop.Database.ExecuteSqlRawAsync("select pg_terminate_backend(pg_backend_pid())"));
        };
        var batch = Batches.Of(0, new Bought("ann", 2m), new Bought("bob", 3m));
        var dead = await Assert.ThrowsAsync<DaybookException>(() => writer.ApplyAsync(batch).AsTask());
        Assert.Equal(FailureKind.Retry, ProjectionFailures.Of(dead));

        Assert.Equal(default, await writer.StartAsync(default, new Epoch(1)));
        await writer.ApplyAsync(batch);

        await using var shop = new Shop(options);
        Assert.Equal("ann|2 bob|3", await shop.SpentAsync());
    }

    [SkippableFact(typeof(MissingToolException))]
    public async Task Entity_that_another_partition_changes_meanwhile_gets_both_changes()
    {
        var (sink, options) = await OpenAsync();
        var projection = new CustomerProjection(options);
        var writer = sink.Writer(projection);
        await writer.StartAsync(default, new Epoch(1));
        await writer.StartAsync(new PartitionId(1), new Epoch(1));
        await writer.ApplyAsync(Batches.Of(0, new Bought("all", 1m)));
        projection.Saved = async _ =>
        {
            projection.Saved = null;
            await writer.ApplyAsync(Batches.Of(1, 1, 0, new Bought("all", 2m)));
        };

        await writer.ApplyAsync(Batches.Of(1, new Bought("ann", 1m), new Bought("all", 4m)));

        await using var shop = new Shop(options);
        Assert.Equal("all|7 ann|1", await shop.SpentAsync());
    }

    [SkippableFact(typeof(MissingToolException))]
    public async Task Context_of_another_database_is_refused_before_anything_is_created()
    {
        var (sink, _) = await OpenAsync();
        var elsewhere = new DbContextOptionsBuilder<Shop>().UseSqlite("Data Source=:memory:").Options;
        var refused = await Assert.ThrowsAsync<DaybookException>(
            () => sink.Writer(new CustomerProjection(elsewhere)).StartAsync(default, new Epoch(1)).AsTask());
        Assert.Equal(ErrorCode.InvalidArgument, refused.Code);
        Assert.Contains("Microsoft.EntityFrameworkCore.Sqlite", refused.Message, StringComparison.Ordinal);
    }

    public Task InitializeAsync() => Task.CompletedTask;

    public async Task DisposeAsync() => await _sinks.DisposeAsync();
}
