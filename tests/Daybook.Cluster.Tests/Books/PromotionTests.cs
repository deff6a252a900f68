using Daybook.BookKeeper;
using Daybook.Cli;
using Daybook.Embedded;
using Daybook.Servers.BookKeeper;
using Daybook.Servers.Debian;
using Daybook.Tiering;

namespace Daybook.Cluster.Tests.Books;

/// <summary>A book moves from a folder to ZooKeeper and bookies.</summary>
[Integration]
public sealed class PromotionTests : IDisposable
{
    private readonly TemporaryFolder _folder = new();
    private readonly PassingLoad _load = new(seed: 20_261_222);

    [SkippableFact(typeof(MissingToolException)), Soak]
    public async Task J5_book_that_is_used_moves_to_bookies_with_all_it_has_acknowledged()
    {
        await using var cluster = await BookieCluster.StartAsync(3);
        await using (var book = await OpenFolderAsync())
        {
            await _load.SendAsync(book, 5000);
            await Task.WhenAll(book.PromoteAsync(new DaybookBuilder().UseBookKeeper(cluster.ConnectString)).AsTask(),
                _load.SendAsync(book, 5000));
        }
        await ExpectAllAsync(cluster, 4);
    }

    [SkippableFact(typeof(MissingToolException)), Soak]
    public async Task J5_book_that_is_used_moves_to_bookies_with_more_partitions()
    {
        await using var cluster = await BookieCluster.StartAsync(3);
        await using (var book = await OpenFolderAsync())
        {
            await _load.SendAsync(book, 5000);
            await Task.WhenAll(book.RepartitionAsync(new DaybookBuilder().UseBookKeeper(cluster.ConnectString), 16).AsTask(),
                _load.SendAsync(book, 5000));
        }
        await ExpectAllAsync(cluster, 16);
    }

    [SkippableFact(typeof(MissingToolException)), Soak]
    public async Task J5_closed_book_is_moved_by_the_tool()
    {
        await using var cluster = await BookieCluster.StartAsync(3);
        await using (var book = await OpenFolderAsync())
            await _load.SendAsync(book, 500);
        using var output = new StringWriter();
        Assert.Equal(0, await DaybookTool.RunAsync(["promote", "--book", _folder.Path, "--to", cluster.Place], _ => null, output, output));
        await ExpectAllAsync(cluster, 4);
        Assert.Equal(2, await DaybookTool.RunAsync(["promote", "--book", _folder.Path, "--to", cluster.Place], _ => null, output, output));
        Assert.Contains("This book was promoted", output.ToString(), StringComparison.Ordinal);
    }

    public void Dispose() => _folder.Dispose();

    private static DaybookBuilder Purses(int partitions) =>
        new DaybookBuilder().AddHandlers(typeof(PurseHandlers)).Configure(options => options.Partitions = partitions);

    private ValueTask<Book> OpenFolderAsync() => Purses(4).UseEmbedded(_folder.Path).OpenAsync();

    private async Task ExpectAllAsync(BookieCluster cluster, int partitions)
    {
        await using var promoted = await Purses(partitions).UseBookKeeper(cluster.ConnectString).OpenAsync();
        await _load.SendAsync(promoted, 500);
        await _load.ExpectOnceAsync(promoted);
    }
}
