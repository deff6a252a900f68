using Daybook.Core.Log;
using Daybook.Core.Partition;
using Daybook.Core.Tests.Engine;
using Daybook.Core.Tests.Heads;
using Daybook.Core.Tests.Upgrading;
using Daybook.Ledgers;
using Daybook.Scheduling;
using Daybook.Testing.Faults;

namespace Daybook.Core.Tests.Partitions;

public sealed class JournalFollowerTests
{
    private const int DirtyHeads = 4;

    private static readonly JournalIdentity s_journal = new(default, 1, default);

    private readonly PagedBook _book = new();
    private readonly Replaceable _ledgers;
    private readonly JournalFollower _follower;

    public JournalFollowerTests()
    {
        _ledgers = new Replaceable { Current = _book.Ledgers };
        _follower = new(new StoredBook(_ledgers, _book.Records), s_journal, () => new(1000, warning => throw warning, DirtyHeads));
    }

    [Theory, InlineData(true), InlineData(false)]
    public async Task Replay_is_kept_across_owners_and_ledgers_even_if_it_has_only_read_a_recovery_point(bool isIdle)
    {
        await using (var book = await _book.OpenAsync())
        {
            await PagedBook.FillAsync(book, 1, 100);
            await book.OwnerOf(default).PrepareToLeaveAsync();
        }
        Assert.NotNull((await _book.ManifestAsync()).RecoveryPoint);
        await CatchUpAsync();
        var recovery = _follower.Recovery;
        for (var first = 101; first < 700; first += 200)
        {
            await using (var book = await _book.OpenAsync())
                await PagedBook.FillAsync(book, first, isIdle ? 0 : 200);
            await CatchUpAsync();
        }

        await ExpectWholeAsync(_book, isIdle ? 100 : 700);

        Assert.Same(recovery, _follower.Recovery);
    }

    [Fact]
    public async Task Follower_with_less_memory_than_the_owner_waits_for_the_flush()
    {
        await using var book = await _book.OpenAsync();
        await AddAsync(book, "w", PagedBook.DirtyHeads - 3);

        await CatchUpAsync();
        Assert.True(_follower.Recovery.IsFull);
        Assert.InRange(_follower.Recovery.Next.Value, 2 * DirtyHeads, 3 * DirtyHeads);

        await book.OwnerOf(default).Heads.FlushAsync();
        await CatchUpAsync();
        Assert.False(_follower.Recovery.IsFull);
        Assert.Equal(book.Partitions[0].Head, _follower.Recovery.Next);
    }

    /// <summary>The two histories have the same ledgers, epochs and offsets.</summary>
    [Theory, InlineData(true), InlineData(false)]
    public async Task Replay_of_another_history_is_discarded(bool followsIt)
    {
        var other = new PagedBook();
        await using (var book = await _book.OpenAsync())
            await AddAsync(book, "a", 3);
        await using (var book = await other.OpenAsync())
            await AddAsync(book, "b", 3);
        await using (var book = await other.OpenAsync())
            await AddAsync(book, "c", 2);
        await CatchUpAsync();

        var key = s_journal.Key;
        _ledgers.Current = other.Ledgers;
        await _book.Records.UpdateAsync(key, (await other.Records.ReadAsync(key))!.Value, (await _book.Records.ReadAsync(key))!.Version);
        Assert.True(_follower.Recovery.CanContinueWith(await other.ManifestAsync())); // only the entries differ
        if (followsIt)
            await CatchUpAsync();

        await ExpectWholeAsync(other, 5);
    }

    [Fact]
    public async Task Runs_of_an_interrupted_conversion_count_only_once_the_replay_has_reached_them()
    {
        await using (var book = await _book.OpenAsync())
            await AddAsync(book, "w", 30);
        await OldLevels.DropIndexesAsync(_book.Records);
        var takeover = new JournalTakeover(_book.Ledgers, _book.Records, s_journal, Scheduler.ThreadPool);
        await using (var journal = await takeover.RunAsync(new Epoch(50), default))
        {
            await CatchUpAsync();
            using var heads = new HeadIndexer(new JournalHeads(journal), HeadMemory.Default(Scheduler.ThreadPool));
            var state = await new PartitionRecovery(1000, warning => throw warning, dirtyHeads: 1000)
                .RunAsync(journal.Reader, journal.RecoveredNext, default);
            await heads.SpillAsync(state.Streams, end: default, default);
        }

        await ExpectWholeAsync(_book, 30);

        Assert.Null((await _book.ManifestAsync()).Heads!.Before(new JournalOffset(29))); // a restore to there must not find all 30
    }

    private static async Task AddAsync(Book book, string prefix, int count)
    {
        for (var i = 0; i < count; i++)
            await book.Insist(new Open($"{prefix}{i}", 1));
    }

    private async Task CatchUpAsync()
    {
        Assert.True(await _follower.ReadManifestAsync(default));
        await _follower.CatchUpAsync(default);
    }

    private async Task ExpectWholeAsync(PagedBook book, int wallets)
    {
        _follower.Doubt();
        var takeover = new JournalTakeover(book.Ledgers, book.Records, s_journal, Scheduler.ThreadPool);
        await using var journal = await takeover.RunAsync(new Epoch(100), default);
        using var heads = new HeadIndexer(new JournalHeads(journal), HeadMemory.Default(Scheduler.ThreadPool));
        var state = await _follower.FinishAsync(journal, heads, default);
        var cold = await new PartitionRecovery(1000, warning => throw warning)
            .RunAsync(new JournalReader(book.Ledgers, s_journal.Key, journal.Manifest), journal.RecoveredNext, default);
        Assert.Equal(cold.Commands.InOrder(), state.Commands.InOrder());
        Assert.Equal(wallets, await heads.Open.ListAsync(state.Streams, "wallet/", default).CountAsync());
    }

    /// <summary>A store that a restore can replace. A follower may only open ledgers.</summary>
    private sealed class Replaceable : ILedgerStore
    {
        public required FaultyLedgerStore Current { get; set; }

        public int MaxEntryBytes => Current.MaxEntryBytes;

        public bool OrdersAcrossLedgers => Current.OrdersAcrossLedgers;

        public ValueTask<ILedgerReader> OpenAsync(LedgerId ledger, CancellationToken cancellationToken) =>
            Current.OpenAsync(ledger, cancellationToken);

        public ValueTask<ILedgerWriter> CreateAsync(ReadOnlyMemory<byte> metadata, CancellationToken cancellationToken) =>
            throw new NotSupportedException();

        public ValueTask<ILedgerReader> RecoverAsync(LedgerId ledger, CancellationToken cancellationToken) =>
            throw new NotSupportedException();

        public ValueTask DeleteAsync(LedgerId ledger, CancellationToken cancellationToken) => throw new NotSupportedException();

        public IAsyncEnumerable<LedgerId> ListAsync(CancellationToken cancellationToken) => throw new NotSupportedException();
    }
}
