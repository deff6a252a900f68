using Daybook.Cli;
using Daybook.Servers.BookKeeper;
using Daybook.Servers.Debian;
using Daybook.Tiering;

namespace Daybook.Cluster.Tests.Books;

/// <summary>Books on ZooKeeper and bookies that get another number of partitions while they are used.</summary>
[Integration]
public sealed class RepartitionTests
{
    private readonly PassingLoad _load = new(seed: 20_261_224);

    [SkippableTheory(typeof(MissingToolException)), Soak]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Book_that_is_used_gets_more_partitions_on_its_cluster_or_another(bool moves)
    {
        await using var cluster = await BookieCluster.StartAsync(3);
        await using var other = moves ? await BookieCluster.StartAsync(3) : null;
        var target = other ?? cluster;
        await using (var book = await Purses(cluster, "/daybook", 4).OpenAsync())
        {
            await _load.SendAsync(book, 2000);
            await ReadSomeAsync(book, 1000);
            var next = Purses(target, "/larger", 16).AllowRepeatedEvents();
            await Task.WhenAll(book.RepartitionAsync(next, 16).AsTask(), _load.SendUntilRefusedAsync(book));
        }
        await ExpectEndedAsync(cluster);
        await using var repartitioned = await Purses(target, "/larger", 16).OpenAsync();
        await _load.SendAsync(repartitioned, 500);
        await _load.ExpectOnceAsync(repartitioned);
        await ExpectRestAsync(repartitioned);
    }

    [SkippableFact(typeof(MissingToolException)), Soak]
    public async Task Tool_repartitions_a_book_that_other_processes_use()
    {
        await using var cluster = await BookieCluster.StartAsync(3);
        await using var book = await Purses(cluster, "/daybook", 4).OpenAsync();
        await _load.SendAsync(book, 2000);
        using var output = new StringWriter();
        string Place(string root) => cluster.Place + root;
        var tool = DaybookTool.RunAsync(Repartition(Place("/daybook"), Place("/larger"), 16), _ => null, output, output);
        await Task.WhenAll(tool, _load.SendUntilRefusedAsync(book));
        Assert.True(await tool == 0, output.ToString());
        await ExpectRefusedAsync(book);
        await using var repartitioned = await Purses(cluster, "/larger", 16).OpenAsync();
        await _load.ExpectOnceAsync(repartitioned);
        Assert.Equal(2, await DaybookTool.RunAsync(Repartition(Place("/daybook"), Place("/other"), 8), _ => null, output, output));
        Assert.Equal(2, await DaybookTool.RunAsync(Repartition("http://localhost:5000", Place("/other"), 8), _ => null, output, output));
        Assert.Contains("This command needs direct access to the store", output.ToString(), StringComparison.Ordinal);
    }

    [SkippableFact(typeof(MissingToolException)), Soak]
    public async Task F4_owner_that_is_only_read_from_learns_that_its_book_goes_on_elsewhere()
    {
        await using var cluster = await BookieCluster.StartAsync(3);
        await using var book = await Purses(cluster, "/daybook", 4).OpenAsync();
        await _load.SendAsync(book, 100);
        using var output = new StringWriter();
        string Place(string root) => cluster.Place + root;
        Assert.Equal(0, await DaybookTool.RunAsync(Repartition(Place("/daybook"), Place("/larger"), 8), _ => null, output, output));
        await ExpectRefusedAsync(book);
    }

    private static string[] Repartition(string book, string to, int partitions) =>
        ["repartition", "--book", book, "--to", to, "--partitions", $"{partitions}"];

    private static DaybookBuilder Purses(BookieCluster cluster, string root, int partitions) =>
        LeavingPurses.At(cluster.ConnectString, root, partitions);

    private static async Task ExpectEndedAsync(BookieCluster cluster)
    {
        var ended = await Assert.ThrowsAsync<DaybookException>(async () => await Purses(cluster, "/daybook", 4).OpenAsync());
        Assert.Equal(ErrorCode.InvalidArgument, ended.Code);
        Assert.Contains("goes on there", ended.Message, StringComparison.Ordinal);
    }

    /// <summary>The owners in this process learn that another one has ended their book, and answer no read from memory any more.</summary>
    private static async Task ExpectRefusedAsync(Book book)
    {
        await Wait.UntilAsync(
            () => book.Partitions.All(
                partition => !partition.IsOwned && partition.Error!.Contains("goes on there", StringComparison.Ordinal)),
            "all owners know");
        await Wait.UntilAsync(
            async () => (await Assert.ThrowsAsync<DaybookException>(async () => await book.ReadAsync<Purse>("purse-1"))).Code
                == ErrorCode.InvalidArgument,
            "the owners have found the end of the book");
    }

    private readonly HashSet<(StreamId, StreamVersion)> _read = [];

    private async Task ReadSomeAsync(Book book, int count)
    {
        await foreach (var delivered in book.Streams.SubscribeAsync("audit").Take(count))
            _read.Add((delivered.Recorded.Stream, delivered.Recorded.Version));
    }

    /// <summary>The subscription goes on, and misses no event.</summary>
    private async Task ExpectRestAsync(Book book)
    {
        var all = await book.Streams.ReadAllAsync().Select(found => (found.Recorded.Stream, found.Recorded.Version)).ToHashSetAsync();
        await foreach (var delivered in book.Streams.SubscribeAsync("audit"))
        {
            _read.Add((delivered.Recorded.Stream, delivered.Recorded.Version));
            if (_read.Count == all.Count)
                break;
        }
        Assert.True(_read.SetEquals(all));
    }
}
