using Daybook.Core.Features;
using Daybook.Core.Tests.Engine;
using Daybook.Memory;
using Daybook.Subjects;

namespace Daybook.Core.Tests.Heads;

public sealed class EngineMemoryTests
{
    [Theory, InlineData(96, 8), InlineData(230, 8), InlineData(230, 1), InlineData(4000, 8), InlineData(4000, 1), InlineData(5000, 384)]
    public void Shares_of_all_features_fit_the_budget(int mebibytes, int partitions)
    {
        var process = new MemoryShares(new DaybookOptions { MemoryBudget = (long)mebibytes << 20 }, 0, new(true, true, true));
        var shares = process.For(partitions);

        var each = shares.WindowBytes + shares.CachedBytes + shares.FreshBytes + shares.UnwrittenBytes + shares.TimerBytes;
        var all = (partitions * each) + shares.FilterBytes + shares.KeyPageBytes
            + process.WorkingBytes + process.KeyBytes + process.TierBytes;

        Assert.InRange(all, process.Budget / 10 * 9, process.Budget);
    }

    [Fact]
    public void Pool_keeps_large_arrays_up_to_its_limit()
    {
        var pool = new BufferPool<byte>(1 << 20);
        var rented = Enumerable.Range(0, 10).Select(_ => pool.Rent(200_000)).ToList();

        rented.ForEach(array => pool.Return(array));

        Assert.Equal(4, Enumerable.Range(0, 10).Count(_ => rented.Contains(pool.Rent(200_000))));
    }

    [Fact]
    public async Task Loaded_keys_stay_within_their_share()
    {
        var keys = new SubjectKeyRing(new MemorySubjectKeyStore()) { MostBytes = 20_000 };

        for (var i = 0; i < 500; i++)
            await keys.LoadOrCreateAsync([$"{i}"], default);

        Assert.InRange(keys.Bytes, 1, keys.MostBytes);
        Assert.NotNull(keys.Find("499"));
    }

    [Fact]
    public async Task Burst_of_large_appends_waits_for_the_store_and_keeps_its_order()
    {
        await using var book = await Books.Builder(new MemoryLedgerStore(), new MemoryCoordinator(),
            o => (o.Partitions, o.MemoryBudget, o.LedgerBytes) = (1, 16 << 20, 2 << 20)).AddHandlers(typeof(Scanner)).OpenAsync();
        var page = new string('x', 100_000);

        await Task.WhenAll(Enumerable.Range(0, 100).Select(number => book.Send(new ScanPage("a", number, page)).AsTask()))
            .WaitAsync(TimeSpan.FromMinutes(2));

        Assert.Equal(100, (await book.ReadAsync<ScannedFile>("a")).State!.PagesInOrder);
        var uses = book.Engine.Plan.Account.Snapshot().ToDictionary(use => use.Holder);
        Assert.InRange(uses["unwritten-entries"].Bytes, 0, uses["unwritten-entries"].Share);
        Assert.InRange(uses["command-windows"].Bytes, 2000, uses["command-windows"].Share);
        Assert.InRange(uses["states"].Bytes, 1, uses["states"].Share);
    }

    [EventType("scanner.scanned")]
    public sealed record Scanned(int Number, string Text);

    public sealed record ScanPage(string ScannedFile, int Number, string Text);

    public sealed record ScannedFile(int PagesInOrder)
    {
        public static ScannedFile Create(Scanned e) => new(e.Number == 0 ? 1 : 0);

        public ScannedFile Apply(Scanned e) => new(PagesInOrder + (e.Number == PagesInOrder ? 1 : 0));
    }

    private static class Scanner
    {
        public static Decision Handle(ScanPage c, ScannedFile? scannedFile) => Decision.Emit(new Scanned(c.Number, c.Text));
    }
}
