using Daybook.Coordination;
using Daybook.Core.Log;
using Daybook.Core.Model;
using Daybook.Ledgers;
using Daybook.Memory;
using Daybook.Servers.Leaks;

namespace Daybook.Tiering.Tests.Repartitioning;

/// <summary>A book is copied while its plain claims are half erased. The copy erases the rest.</summary>
public sealed class PlainClaimCopyTests
{
    [Theory, InlineData("restore"), InlineData("repartition")]
    public async Task Copy_continues_the_erasure_and_keeps_values_unique(string operation)
    {
        var ledgers = new OneRewrite(new MemoryLedgerStore());
        var records = new MemoryCoordinator();
        var copyLedgers = new MemoryLedgerStore();
        var copyRecords = new MemoryCoordinator();
        await records.CreateAsync(BookKeys.Naming, NamingRecord.ToBytes(BookNaming.Exact, new(BookLevels.V06)));
        foreach (var login in (string[])["v-former", "v-kept"])
        {
            await using var earlier = await Builder(ledgers, records, 1).OpenAsync();
            await earlier.SendAsync(new Choose("ann", login), NewId());
        }
        await using (var book = await Builder(ledgers, records, 1).OpenAsync())
        {
            await book.Admin.FinalizeUpgradeAsync();
            await Wait.UntilAsync(() => ledgers.HasRefused, "the first ledger is rewritten");
            await CopyAsync(book);
        }

        await using var copy = await Builder(copyLedgers, copyRecords, operation == "restore" ? 1 : 3).OpenAsync();
        Assert.IsType<Outcome.Rejected>(await copy.SendAsync(new Choose("bob", "v-kept"), NewId()));
        Assert.IsType<Outcome.Accepted>(await copy.SendAsync(new Choose("bob", "v-former"), NewId()));
        await copy.Admin.DeleteAggregatesAsync([new StreamId("login/bob")]);
        Assert.Empty((await new LeakSearch("login.name/v-").InLedgersAsync(copyLedgers)).Places);
        Assert.Equal(2, await copy.Streams.ReadAllAsync().CountAsync(each => each.Recorded.Stream.Value == "login/ann"));

        async Task CopyAsync(Book book)
        {
            if (operation == "repartition")
            {
                await book.RepartitionAsync(Builder(copyLedgers, copyRecords, 1), 3);
                return;
            }
            var under = new MemoryUnderStore();
            await book.BackUpAsync(under);
            await Builder(copyLedgers, copyRecords, 1).RestoreAsync(under);
        }
    }

    private static CommandId NewId() => new(Guid.NewGuid());

    private static DaybookBuilder Builder(ILedgerStore ledgers, MemoryCoordinator records, int partitions) => new DaybookBuilder()
        .UseLedgers(_ => new(ledgers)).UseCoordinator(_ => new(records)).AddHandlers(typeof(Handlers))
        .Configure(options => options.Partitions = partitions);

    internal sealed record Choose(string Login, string Name);

    [EventType("login.chosen")]
    internal sealed record Chosen(string Name);

    internal sealed record Login([Unique] string Name)
    {
        public static Login Create(Chosen e) => new(e.Name);

        public Login Apply(Chosen e) => this with { Name = e.Name };
    }

    private static class Handlers
    {
        public static Decision Handle(Choose c, Login? login) => Decision.Emit(new Chosen(c.Name));
    }

    private sealed class OneRewrite(ILedgerStore inner) : ILedgerStore
    {
        private int _rewrites;

        public bool HasRefused => Volatile.Read(ref _rewrites) > 1;

        public int MaxEntryBytes => inner.MaxEntryBytes;

        public bool OrdersAcrossLedgers => inner.OrdersAcrossLedgers;

        public ValueTask<ILedgerWriter> CreateAsync(ReadOnlyMemory<byte> metadata, CancellationToken cancellationToken) =>
            LedgerOrigin.TryRead(metadata.Span) is { Purpose: LedgerPurpose.Rewritten } && Interlocked.Increment(ref _rewrites) > 1
                ? throw new DaybookException(ErrorCode.StoreFailed, "The disk is full.")
                : inner.CreateAsync(metadata, cancellationToken);

        public ValueTask<ILedgerReader> OpenAsync(LedgerId ledger, CancellationToken cancellationToken) =>
            inner.OpenAsync(ledger, cancellationToken);

        public ValueTask<ILedgerReader> RecoverAsync(LedgerId ledger, CancellationToken cancellationToken) =>
            inner.RecoverAsync(ledger, cancellationToken);

        public ValueTask DeleteAsync(LedgerId ledger, CancellationToken cancellationToken) => inner.DeleteAsync(ledger, cancellationToken);

        public IAsyncEnumerable<LedgerId> ListAsync(CancellationToken cancellationToken) => inner.ListAsync(cancellationToken);
    }
}
