using Daybook.Embedded.Sqlite;
using Daybook.Postgres.Tests.Support;
using Daybook.Projections;
using Daybook.Servers;
using Microsoft.Data.Sqlite;
using Microsoft.EntityFrameworkCore;

namespace Daybook.Postgres.Tests.EntityFramework;

[Slow]
public sealed class SqliteEntityTests : EntityProjectionTests, IAsyncLifetime
{
    private readonly TemporaryFolder _folder = new();
    private readonly List<SqliteProjections> _opened = [];

    protected override Task<(IRelationalSink Sink, DbContextOptions<Shop> Options)> OpenAsync() => Task.FromResult(Open("read.db"));

    [Fact]
    public async Task F8_process_that_dies_between_the_entities_and_the_commit_leaves_neither_them_nor_the_checkpoint()
    {
        var (sink, options) = Open("read.db");
        var projection = new CustomerProjection(options);
        var writer = sink.Writer(projection);
        await writer.StartAsync(default, new Epoch(1));
        await writer.ApplyAsync(Batches.Of(0, new Bought("ann", 2m)));
        projection.Saved = _ =>
        {
            // What a process leaves that is killed now. SQLite rebuilds the -shm file, whose locked bytes Windows would not copy.
            foreach (var file in new[] { _folder["read.db"], _folder["read.db-wal"] })
                File.Copy(file, file.Replace("read.db", "dead.db", StringComparison.Ordinal));
            return Task.CompletedTask;
        };
        await writer.ApplyAsync(Batches.Of(1, new Bought("ann", 5m)));

        var (left, leftOptions) = Open("dead.db");
        var next = left.Writer(new CustomerProjection(leftOptions));
        Assert.Equal(new JournalOffset(1), await next.StartAsync(default, new Epoch(2)));
        await using var shop = new Shop(leftOptions);
        Assert.Equal("ann|2", await shop.SpentAsync());
        await next.ApplyAsync(Batches.Of(0, 2, 0, new Bought("ann", 2m), new Bought("ann", 5m)));
        shop.ChangeTracker.Clear();
        Assert.Equal("ann|7", await shop.SpentAsync());
    }

    public Task InitializeAsync() => Task.CompletedTask;

    public async Task DisposeAsync()
    {
        SqliteConnection.ClearAllPools();
        foreach (var sink in _opened)
            await sink.DisposeAsync();
        _folder.Dispose();
    }

    private (IRelationalSink Sink, DbContextOptions<Shop> Options) Open(string file)
    {
        var sink = new SqliteProjections(new SqliteProjectionOptions { Path = _folder[file] });
        _opened.Add(sink);
        return (sink, new DbContextOptionsBuilder<Shop>().UseSqlite($"Data Source={_folder[file]}").Options);
    }
}
