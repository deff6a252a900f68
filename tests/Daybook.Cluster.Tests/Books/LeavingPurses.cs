using Daybook.BookKeeper;
using Daybook.Cluster.Tests.Support;

namespace Daybook.Cluster.Tests.Books;

/// <summary>A book of purses on a cluster that gets another number of partitions, and what its clients sent.</summary>
/// <param name="zooKeeper">The cluster.</param>
/// <param name="seed">Decides about the commands.</param>
/// <param name="from">Where the book is.</param>
/// <param name="to">Where the new one goes, with three partitions.</param>
internal sealed class LeavingPurses(string zooKeeper, int seed, string from = "/daybook", string to = "/larger")
{
    public PassingLoad Load { get; } = new(seed);

    public DaybookBuilder Old => At(zooKeeper, from, 4);

    public DaybookBuilder New => At(zooKeeper, to, 3);

    /// <summary>What has the tool re-partition it.</summary>
    public string[] Words =>
        ["repartition", "--book", $"zookeeper://{zooKeeper}{from}", "--to", $"zookeeper://{zooKeeper}{to}", "--partitions", "3"];

    public static DaybookBuilder At(string zooKeeper, string root, int partitions) =>
        new DaybookBuilder().AddHandlers(typeof(PurseHandlers)).Configure(options => options.Partitions = partitions)
            .UseBookKeeper(Clients.Options(zooKeeper), root);

    /// <summary>Waits until the owner has taken all partitions back.</summary>
    public Task ExpectAcceptedAsync(Book book) => Wait.UntilAsync(() => Load.TrySendAsync(book, 40), "the book went on");

    /// <summary>The old book is the only one.</summary>
    public async Task ExpectNotEndedAsync(Book book)
    {
        await ExpectAcceptedAsync(book);
        await Assert.ThrowsAsync<DaybookException>(async () => await New.OpenAsync());
    }

    /// <summary>The new book is the only one, and has each command once.</summary>
    public async Task ExpectEndedAsync()
    {
        await Assert.ThrowsAsync<DaybookException>(async () => await Old.OpenAsync());
        await using var repartitioned = await New.OpenAsync();
        await Load.ExpectOnceAsync(repartitioned);
    }
}
