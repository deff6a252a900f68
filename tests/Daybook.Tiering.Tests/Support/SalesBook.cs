using Daybook.Core.Log;
using Daybook.Core.Partition;
using Daybook.Embedded.Tests.Truncation;
using Daybook.Memory;
using Daybook.Scheduling;
using Daybook.Tiering.Backups;

namespace Daybook.Tiering.Tests.Support;

/// <summary>A book in memory with one partition, a stream for each sale, and every kind of derived data.</summary>
internal sealed class SalesBook
{
    public WornLedgers Ledgers { get; } = new();

    public MemoryCoordinator Records { get; } = new();

    public MemoryUnderStore Backups { get; } = new();

    public Action<DaybookOptions> Options { get; init; } = options => options.CommandWindow = 1000;

    public StoredBook Stored => new(Ledgers, Records);

    public static CommandId IdOf(int sale) => new(new Guid(sale, 0, 0x4000, 0x80, 0, 0, 0, 0, 0, 0, 1));

    public static async Task SellAsync(Book book, int first, int count)
    {
        EventData[] events = [new("sold", new byte[400])];
        foreach (var some in Enumerable.Range(first, count).Chunk(10))
        {
            var appends = some.Select(i => book.Streams.AppendAsync(StreamId.For("sale", $"{i}"), ExpectedVersion.Any, events, IdOf(i))
                .AsTask());
            Assert.All(await Task.WhenAll(appends), outcome => Assert.IsType<Outcome.Accepted>(outcome));
        }
    }

    /// <summary>Waits until the derived data is stored.</summary>
    public static async Task SettleAsync(Book book)
    {
        var owner = book.OwnerOf(default);
        await book.IdleAsync();
        owner.DemandRecoveryPoint();
        await Wait.UntilAsync(() =>
        {
            owner.Summaries.Tick();
            return owner.Journal.Manifest is { Summaries: not null, RecoveryPoint: { } point } && point.Offset == owner.Feed.Head;
        }, "there are summaries and a recovery point");
        await book.IdleAsync();
    }

    /// <summary>Uses each index: a retry must not sell again, and a listing and a filtered read must find every sale.</summary>
    public static async Task ExpectAsync(Book book, int sales)
    {
        await SellAsync(book, 0, 1);
        Assert.Equal(sales, await book.Streams.StreamsAsync("sale").CountAsync());
        Assert.Equal(sales, await book.Streams.ReadAllAsync(filter: new EventFilter { Category = "sale" }).CountAsync());
    }

    public static void LookForReports(Book book) => book.Jobs.All.Single(job => job.Options.Name == DerivedHealer.JobName).RunNow();

    public DaybookBuilder Builder() => new DaybookBuilder().UseLedgers(_ => new(Ledgers)).UseCoordinator(_ => new(Records))
        .AddHandlers(typeof(JarHandlers))
        .Configure(o => (o.Partitions, o.HandlerTimeout, o.OwnershipTimeout) = (1, Wait.Limit, Wait.Limit)).Configure(Options);

    public async Task<JournalManifest> ManifestAsync() => (await LedgerAudit.ReadManifestsAsync(Records, default)).Values.Single();

    /// <summary>Damages the oldest ledger of a kind. Of a run of heads it is the last block, which a takeover does not read.</summary>
    public async Task<LedgerId> DamageAsync(LedgerPurpose kind)
    {
        var manifest = await ManifestAsync();
        var (damaged, block) = (manifest.Derived().First(side => side.Purpose == kind).Ledger, manifest.Heads!.Runs[0].Layout.Entries - 1);
        Ledgers.IsDamaged = (ledger, entry) => ledger == damaged && (kind != LedgerPurpose.Heads || entry == block);
        return damaged;
    }

    /// <summary>Backs up as the tool does.</summary>
    public Task<Backup> BackUpAsync(Action<string>? warn = null) =>
        new BookBackup(Ledgers, Records, _ => null, Scheduler.ThreadPool, TimeProvider.System) { Warn = warn }.RunAsync(Backups, default)
            .AsTask();

    public async Task ExpectRestoredAsync(int sales)
    {
        Assert.Empty(await new BackupPlace(Backups).VerifyAsync());
        var restored = new SalesBook { Options = Options };
        await restored.Builder().RestoreAsync(Backups);
        await using var book = await restored.Builder().OpenAsync();
        await ExpectAsync(book, sales);
    }
}
