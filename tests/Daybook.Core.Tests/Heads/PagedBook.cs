using Daybook.Core.Log;
using Daybook.Core.Partition;
using Daybook.Core.Tests.Engine;
using Daybook.Ledgers;
using Daybook.Memory;
using Daybook.Testing.Faults;

namespace Daybook.Core.Tests.Heads;

/// <summary>A book of wallets with one partition, whose owner keeps only a few heads in memory.</summary>
internal sealed class PagedBook
{
    public const int DirtyHeads = 20;
    public const int CachedStates = 60;

    public PagedBook() => Ledgers = new FaultyLedgerStore(new Refusing(this));

    public MemoryLedgerStore Stored { get; } = new();

    public FaultyLedgerStore Ledgers { get; }

    public MemoryCoordinator Records { get; } = new();

    public bool RefusesRuns { get; set; }

    /// <summary>Sets <see cref="RefusesRuns"/> once so many more runs have been created.</summary>
    public int? RunsLeft { get; set; }

    public DaybookBuilder Builder()
    {
        var builder = Books.Builder(Ledgers, Records, options => (options.Partitions, options.CommandWindow) = (1, 1000));
        builder.Setup.UseSeams(_ => new()
        {
            Limits = limits => limits with
            {
                DirtyHeads = DirtyHeads, CachedStates = CachedStates, LedgerBytes = 20_000, RecoveryPointEvery = 300,
            },
        });
        return builder;
    }

    public ValueTask<Book> OpenAsync() => Builder().OpenAsync();

    public async Task<JournalManifest> ManifestAsync() => (await LedgerAudit.ReadManifestsAsync(Records, default)).Values.Single();

    /// <summary>Opens wallets, each with its number as the limit.</summary>
    public static async Task FillAsync(Book book, int first, int count)
    {
        foreach (var some in Enumerable.Range(first, count).Chunk(50))
            await Task.WhenAll(some.Select(async i => Assert.IsType<Outcome.Accepted>(await book.Insist(new Open($"w{i}", i)))));
    }

    public static async Task ExpectAsync(Book book, int count)
    {
        for (var i = 1; i <= count; i++)
            Assert.Equal(i, (await book.ReadAsync<Wallet>($"w{i}")).State?.Limit);
        Assert.Equal(count, await book.Streams.StreamsAsync("wallet").CountAsync());
    }

    public static async Task<int> HeadsInMemoryAsync(Book book)
    {
        var request = new InspectRequest<int>(partition => partition.State.Streams.Count);
        book.OwnerOf(default).Post(request);
        return await request.Task;
    }

    private sealed class Refusing(PagedBook book) : ForwardingLedgers(book.Stored)
    {
        public override ValueTask<ILedgerWriter> CreateAsync(ReadOnlyMemory<byte> metadata, CancellationToken cancellationToken)
        {
            if (LedgerOrigin.TryRead(metadata.Span) is not { Purpose: LedgerPurpose.Heads })
                return base.CreateAsync(metadata, cancellationToken);
            if (book.RunsLeft-- == 0)
                book.RefusesRuns = true;
            return book.RefusesRuns
                ? throw new DaybookException(ErrorCode.StoreFailed, "The disk is full.")
                : base.CreateAsync(metadata, cancellationToken);
        }
    }
}
