using System.Globalization;
using Daybook.Core.Features;
using Daybook.Core.Log;
using Daybook.Embedded;
using Daybook.Tiering.Backups;
using Daybook.Tiering.Tests.Books;
using Daybook.Tiering.Tests.Support;

namespace Daybook.Tiering.Tests.Backups;

/// <summary>Backups of books whose events expire: no restored book has lost a state with them.</summary>
[Slow]
public sealed class ExpiringBackupTests : IDisposable
{
    private const int Rounds = 100;
    private readonly TemporaryFolder _folder = new();

    private IUnderStore Backups => Under.Folder(_folder["backups"]);

    [Fact]
    public async Task Book_is_not_restored_at_a_time_whose_states_have_expired()
    {
        DateTimeOffset half, end;
        await using (var book = await Builder("book").OpenAsync())
        {
            await SenseAsync(book, 0, Rounds / 2);
            half = DateTimeOffset.UtcNow;
            await SenseAsync(book, Rounds / 2, Rounds);
        }
        await using (var book = await Builder("book").OpenAsync())
        {
            await book.Expiry!.WorkAsync(rests: false, default);
            end = (await book.BackUpAsync(Backups)).Taken;
        }
        var refused = await Assert.ThrowsAsync<DaybookException>(
            async () => await Builder("half").RestoreAsync(Backups, new RestoreOptions { Time = half }));
        Assert.Equal(ErrorCode.Truncated, refused.Code);
        Assert.Contains("earlier backup", refused.Message, StringComparison.Ordinal);
        await Builder("end").RestoreAsync(Backups, new RestoreOptions { Time = end });
        await ExpectAsync("end");
    }

    [Theory, Soak]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(3)]
    [InlineData(4)]
    [InlineData(5)]
    [InlineData(6)]
    public async Task Backup_during_which_events_expire_has_all_states(int look)
    {
        await using (var book = await Builder("book").OpenAsync())
            await SenseAsync(book, 0, Rounds);
        await using (var book = await Builder("book").OpenAsync())
        {
            var looks = 0;
            var coordinator = new PacedCoordinator(book.Storage.Value!.Coordinator, async key =>
            {
                if (key == "journals/0" && ++looks == look)
                    await book.Expiry!.WorkAsync(rests: false, default);
            });
            await new BookBackup(book.Storage.Value.Ledgers, coordinator, book.HeadOf, book.Scheduler, book.Time).RunAsync(Backups,
                default);
        }
        await Builder("restored").RestoreAsync(Backups);
        await ExpectAsync("restored");
    }

    /// <summary>Its last ledger is one without expired events until somebody opens it.</summary>
    [Fact, Soak]
    public async Task Restored_book_that_ends_among_expired_events_is_backed_up_before_it_is_opened()
    {
        BookPosition end;
        await using (var book = await Builder("book").Configure(o => o.SnapshotEvery = 1).OpenAsync())
        {
            await SenseAsync(book, 0, Rounds);
            end = await book.Streams.HeadAsync();
            await SenseAsync(book, Rounds, 2 * Rounds);
        }
        await using (var book = await Builder("book").OpenAsync())
        {
            await book.Expiry!.WorkAsync(rests: false, default);
            await book.BackUpAsync(Backups);
        }
        await Builder("restored").RestoreAsync(Backups, new RestoreOptions { Position = end });
        var (builder, again) = (Builder("restored"), Under.Folder(_folder["again"]));
        var (ledgers, coordinator) = (await builder.Ledgers!(default), await builder.Coordinator!(default));
        await using (ledgers as IAsyncDisposable)
        await using (coordinator as IAsyncDisposable)
            await new BookBackup(ledgers, coordinator, _ => null, builder.Scheduler, TimeProvider.System).RunAsync(again, default);
        await Builder("twice").RestoreAsync(again);
        await ExpectAsync("twice");
        await ExpectAsync("restored");
    }

    [Fact]
    public async Task Clone_whose_events_expire_leaves_the_backup_whole()
    {
        await using (var book = await Builder("book").OpenAsync())
        {
            await SenseAsync(book, 0, Rounds);
            await book.BackUpAsync(Backups);
        }
        await Builder("clone").RestoreAsync(Backups, new RestoreOptions { SharesLedgers = true });
        await using (var clone = await Builder("clone").WithTiers(t => t.Offload(Backups)).OpenAsync())
        {
            await clone.Expiry!.WorkAsync(rests: false, default);
            Assert.Equal(0, await clone.Streams.ReadAllAsync().CountAsync());
            await clone.BackUpAsync(Under.Folder(_folder["again"]));
        }
        Assert.Empty(await new BackupPlace(Backups).VerifyAsync());
        await Builder("restored").RestoreAsync(Backups);
        await ExpectAsync("restored");
        await Builder("twice").RestoreAsync(Under.Folder(_folder["again"]));
        await ExpectAsync("twice");
    }

    [Fact]
    public async Task Promoted_book_whose_events_had_expired_has_all_states()
    {
        await using (var book = await Builder("book").OpenAsync())
            await SenseAsync(book, 0, Rounds);
        await using (var book = await Builder("book").OpenAsync())
        {
            await book.Expiry!.WorkAsync(rests: false, default);
            await book.PromoteAsync(Builder("larger"));
        }
        await ExpectAsync("larger");
        await using (var book = await Builder("larger").OpenAsync())
            await book.Expiry!.WorkAsync(rests: false, default);
        await ExpectAsync("larger");
    }

    [Fact]
    public async Task Book_that_is_promoted_while_events_expire_has_all_states()
    {
        await using (var book = await Builder("book").OpenAsync())
            await SenseAsync(book, 0, Rounds);
        var (slow, builder, target) = ((SlowLedgers?)null, Builder("book").WithRetention(r => r.Every = TimeSpan.FromMilliseconds(1)),
            Builder("larger"));
        var (ledgers, coordinator) = (builder.Ledgers!, target.Coordinator!);
        builder.UseLedgers(async token => slow = new SlowLedgers(await ledgers(token), LedgerPurpose.Rewritten));
        await using (var book = await builder.OpenAsync())
        {
            var records = book.Storage.Value!.Coordinator;
            target.UseCoordinator(async token => new PacedCoordinator(await coordinator(token), written: async key =>
            {
                if (key != "book/partitions")
                    return; // the ledgers are not copied yet
                slow!.GoesOn.SetResult();
                while (!slow.IsCancelled && (await records.ReadAsync("journals/0"))!.Value.Span.IndexOf("rewritten"u8) < 0)
                    await Task.Yield();
            }));
            await slow!.Begun.Task;
            await book.PromoteAsync(target);
        }
        await ExpectAsync("larger");
    }

    public void Dispose() => _folder.Dispose();

    private DaybookBuilder Builder(string name) => new DaybookBuilder()
        .UseEmbedded(_folder[name], new() { SegmentBytes = 4 << 20, MaxEntryBytes = 1 << 20 })
        .Configure(o => (o.Partitions, o.LedgerBytes, o.MaxRecordBytes) = (1, 1 << 20, 1 << 16))
        .AddHandlers(typeof(SensorHandlers)).WithRetention(r => r.Category<Sensor>(Retention.For(TimeSpan.FromMilliseconds(1))));

    private static async Task SenseAsync(Book book, int from, int to)
    {
        for (var round = from; round < to; round++)
            Assert.IsType<Outcome.Accepted>(
                await book.SendAsync(new Sense("one", round), CommandId.From("sense", round.ToString(CultureInfo.InvariantCulture))));
    }

    private async Task ExpectAsync(string name)
    {
        await using var book = await Builder(name).OpenAsync();
        Assert.Equal(new Sensor(Rounds * (Rounds - 1) / 2), (await book.ReadAsync<Sensor>("one")).State);
    }
}
