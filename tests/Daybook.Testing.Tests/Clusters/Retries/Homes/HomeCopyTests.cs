using Daybook.Core.Log;
using Daybook.Embedded;
using Daybook.Scheduling;
using Daybook.Servers;
using Daybook.Tiering;
using Microsoft.Extensions.Logging.Abstractions;

namespace Daybook.Testing.Tests.Clusters;

/// <summary>A book with claims in its windows, runs and truncated ledgers is copied. It runs as a cluster of one process.</summary>
[Slow]
public sealed class HomeCopyTests : IDisposable
{
    private const int Partitions = 2, Window = 1_000, Buyers = 20;

    private readonly TemporaryFolder _folder = new();
    private readonly List<LoneNetwork> _networks = [];
    private readonly Dictionary<CommandId, string> _addresses = [];
    private int _lastBuyer;

    public enum Copy
    {
        Restore,
        Promotion,
        Repartitioning,
    }

    [Theory, InlineData(Copy.Restore), InlineData(Copy.Promotion), InlineData(Copy.Repartitioning)]
    public async Task J5_retry_for_another_aggregate_gets_the_first_outcome_after_a_truncation_and_in_a_copy(Copy copy)
    {
        await using (var book = await OpenAsync("book", Partitions))
            await EnrollAsync(book);
        await using (var book = await OpenAsync("book", Partitions))
        {
            await TruncateAsync(book);
            await RetryAsync(book);
            await EnrollAsync(book);
            Assert.Equal(ClaimState.Always, await StateOfAsync(book));
            await CopyAsync(book, copy);
        }

        await using var copied = await OpenAsync("copy", copy == Copy.Repartitioning ? Partitions + 1 : Partitions);

        Assert.NotEqual(ClaimState.Always, await StateOfAsync(copied));
        await RetryAsync(copied);
    }

    [Fact]
    public async Task Import_ends_the_period()
    {
        await using (var book = await OpenAsync("book", Partitions))
            Assert.Equal(ClaimState.Always, await StateOfAsync(book));
        var builder = new DaybookBuilder().UseEmbedded(_folder["book"]).Configure(options => options.Partitions = Partitions);
        await using var stored = await builder.Setup.OpenForImportAsync(default);

        await stored.ImportAsync([], [], CancellationToken.None);

        Assert.Equal(ClaimState.Off, (await stored.ReadClaimPeriodAsync(default))?.State);
    }

    public void Dispose()
    {
        _networks.ForEach(network => network.Dispose());
        _folder.Dispose();
    }

    private static async Task<ClaimState?> StateOfAsync(Book book) => (await book.Node.Stores!.ReadClaimPeriodAsync(default))?.State;

    /// <summary>Pushes the first ledgers out of the windows, and deletes them.</summary>
    private static async Task TruncateAsync(Book book)
    {
        foreach (var buyers in Enumerable.Range(1, Buyers).GroupBy(buyer => book.Node.PartitionOf(StreamId.For("buyer", $"{buyer}"))))
        {
            var fund = new Trade.Fund(buyers.First(), 1);
            await Task.WhenAll(Enumerable.Range(0, Window + 100).Select(_ => book.SendAsync(fund, new(Guid.NewGuid())).AsTask()));
            var head = book.Partitions[buyers.Key.Value].Head!.Value;
            await Wait.UntilAsync(async () => (await book.Admin.TruncateAsync(buyers.Key, head)).Value > 0, "the journal is truncated");
        }
    }

    private async Task CopyAsync(Book book, Copy copy)
    {
        var target = new DaybookBuilder().UseEmbedded(_folder["copy"]);
        if (copy == Copy.Promotion)
        {
            await book.Admin.PromoteAsync(target);
        }
        else if (copy == Copy.Repartitioning)
        {
            await book.Admin.RepartitionAsync(target, Partitions + 1);
        }
        else
        {
            var under = Under.Folder(_folder["backups"]);
            await book.Admin.BackUpAsync(under);
            await target.RestoreAsync(under);
        }
    }

    private async Task<Book> OpenAsync(string name, int partitions)
    {
        var builder = new DaybookBuilder().UseEmbedded(_folder[name]).AddHandlers(typeof(Trade)).Configure(options =>
        {
            options.Partitions = partitions;
            options.CommandWindow = Window;
            options.RecoveryPointEvery = Window;
        });
        var network = new LoneNetwork();
        _networks.Add(network);
        builder.Setup.UseSeams(_ => new BookSeams { Network = network });
        var book = await builder.OpenAsync();
        book.Node.StartAll();
        await Wait.UntilAsync(() => book.Partitions.All(partition => partition.IsOwned), "all partitions are owned");
        return book;
    }

    private async Task EnrollAsync(Book book)
    {
        for (var i = 0; i < Buyers; i++)
        {
            var id = new CommandId(i % 2 == 0 ? Guid.NewGuid() : Guid.CreateVersion7());
            await SendAsync(book, id);
            _addresses.Add(id, $"/buyers/{_lastBuyer}");
        }
    }

    private async Task RetryAsync(Book book)
    {
        foreach (var (id, address) in _addresses)
        {
            Assert.Equal(address, (await SendAsync(book, id)).Address);
            Assert.Null((await book.ReadAsync<Trade.Buyer>(_lastBuyer)).State);
        }
    }

    private async Task<Outcome.Accepted> SendAsync(Book book, CommandId id)
    {
        var buyer = ++_lastBuyer;
        var options = new CommandOptions { IsRebuilt = true, Receipt = new(1, $"/buyers/{buyer}") };
        return Assert.IsType<Outcome.Accepted>(await book.SendAsync(new Trade.EnrollBuyer(buyer), id, options));
    }

    private sealed class LoneNetwork() : ClusterNetwork(Scheduler.ThreadPool, TimeProvider.System, NullLoggerFactory.Instance)
    {
        public override IEnumerable<object> Candidates() => [];

        protected override Task SendAsync(object peer, byte[] frame) => throw new InvalidOperationException("There is no other process.");
    }
}
