using Daybook.Embedded.Tests.Truncation;
using Daybook.Hosting;
using Daybook.Tiering.Backups;
using Daybook.Tiering.Tests.Support;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace Daybook.Tiering.Tests.Backups;

/// <summary>Books that are backed up, lost and restored.</summary>
[Slow]
public sealed class BackupTests : IDisposable
{
    private readonly JarBooks _books = new();

    [Fact]
    public async Task Book_that_was_backed_up_under_load_comes_back_with_all_that_was_acknowledged_before()
    {
        var before = new List<CommandId>();
        await using (var book = await _books.Book().OpenAsync())
        {
            await JarBooks.FillAsync(book);
            await using var load = new Pouring(book);
            for (var backup = 0; backup < Tier.Size(2, soak: 5); backup++)
            {
                await load.PourAsync(500);
                before = [.. load.Acknowledged];
                await book.BackUpAsync(_books.Under);
            }
        }
        Directory.Delete(_books.Folder["book"], recursive: true);

        await _books.Book().RestoreAsync(_books.Under);
        await using var restored = await _books.Book().OpenAsync();
        Assert.Equal(JarBooks.Jars * JarBooks.Each, await JarBooks.SumAsync(restored));
        foreach (var id in before)
            Assert.IsType<Outcome.Accepted>(await restored.OutcomeOfAsync(id));
        await using (var load = new Pouring(restored))
            await load.PourAsync(500);
        Assert.Equal(JarBooks.Jars * JarBooks.Each, await JarBooks.SumAsync(restored));
    }

    /// <summary>The clock of the backup is wrong, and between two looks at the journals much happens:
    /// without its closure the cut would tear transactions apart.</summary>
    [Fact]
    public async Task Every_backup_holds_transactions_whole_whatever_the_clock_shows()
    {
        var names = new List<string>();
        await using (var book = await _books.Book().OpenAsync())
        {
            await JarBooks.FillAsync(book);
            await using var load = new Pouring(book);
            var coordinator = new PacedCoordinator(
                book.Storage.Value!.Coordinator,
                key => key.StartsWith("journals/", StringComparison.Ordinal) ? load.PourAsync(20) : Task.CompletedTask);
            for (var backup = 0; backup < Tier.Size(4, soak: 10); backup++)
            {
                var clock = new ShiftedTime(backup % 2 == 0 ? 1 : -1);
                names.Add((await new BookBackup(book.Storage.Value.Ledgers, coordinator, book.HeadOf, book.Scheduler,
                    clock).RunAsync(_books.Under, default)).Name);
            }
        }
        foreach (var name in names)
        {
            await _books.Book(name).RestoreAsync(_books.Under, new RestoreOptions { Backup = name });
            Assert.Equal(JarBooks.Jars * JarBooks.Each, await JarBooks.SumAsync(_books.Book(name)));
        }
    }

    [Fact, Soak]
    public async Task What_followed_from_an_answer_is_not_there_without_it()
    {
        var (names, stop) = (new List<string>(), false);
        await using (var book = await _books.Book().OpenAsync())
        {
            var turns = new SemaphoreSlim(0);
            var clients = Task.WhenAll(Enumerable.Range(0, 8).Select(client => Task.Run(async () =>
            {
                while (!Volatile.Read(ref stop))
                {
                    await book.SendAsync(new Fill($"cause-{client}", 1), new CommandId(Guid.NewGuid()));
                    await book.SendAsync(new Fill($"effect-{client}", 1), new CommandId(Guid.NewGuid()));
                    turns.Release();
                }
            })));
            var coordinator = new PacedCoordinator(book.Storage.Value!.Coordinator, async key =>
            {
                for (var turn = 0; turn < 20 && key.StartsWith("journals/", StringComparison.Ordinal); turn++)
                    await turns.WaitAsync();
            });
            for (var backup = 0; backup < 5; backup++)
                names.Add((await new BookBackup(book.Storage.Value.Ledgers, coordinator, book.HeadOf, book.Scheduler,
                    book.Time).RunAsync(_books.Under, default)).Name);
            Volatile.Write(ref stop, true);
            await clients;
        }
        foreach (var name in names)
        {
            await _books.Book(name).RestoreAsync(_books.Under, new RestoreOptions { Backup = name });
            await using var restored = await _books.Book(name).OpenAsync();
            Assert.NotEqual(0, await restored.Streams.ReadAllAsync().CountAsync());
            for (var client = 0; client < 8; client++)
                Assert.InRange(await AmountAsync($"cause-{client}") - await AmountAsync($"effect-{client}"), 0, 1);

            async Task<int> AmountAsync(string jar) => (await restored.ReadAsync<Jar>(jar)).State?.Amount ?? 0;
        }
    }

    [Fact]
    public async Task F3_epochs_of_a_restored_book_are_above_all_that_were()
    {
        await using var book = await _books.Book().OpenAsync();
        await JarBooks.FillAsync(book);
        await book.BackUpAsync(_books.Under);
        Assert.Contains(book.Engine.Plan.Account.Snapshot(), use => use is { Holder: "backups", Bytes: 0 });
        await _books.Book("restored").RestoreAsync(_books.Under);
        await using var restored = await _books.Book("restored").OpenAsync();
        foreach (var partition in book.Partitions.Select(status => status.Partition))
            Assert.True((await restored.OpenFeedAsync(partition)).Epoch > new Epoch(
                (await book.OpenFeedAsync(partition)).Epoch.Value + 100_000));
    }

    [Fact]
    public async Task Timers_of_a_restored_book_are_sent()
    {
        await using (var book = await _books.Book().AddTimers().OpenAsync())
        {
            await JarBooks.FillAsync(book);
            Assert.IsType<Outcome.Accepted>(
                await book.SendAsync(new Drip("0", 6, DateTimeOffset.UtcNow.AddHours(1)), new CommandId(Guid.NewGuid())));
            await book.BackUpAsync(_books.Under);
        }
        await _books.Book("restored").RestoreAsync(_books.Under, new() { SideEffectsOff = false });
        await using var restored = await _books.Book("restored").AddTimers().OpenAsync(time: new ShiftedTime(2));
        var filled = restored.Streams.SubscribeAsync(filter: new EventFilter { Category = "jar" })
            .Select(next => (next.Deserialize() as Filled)?.By);
        Assert.Equal(6, await filled.FirstAsync(by => by == 6));
    }

    [Fact]
    public async Task Book_of_a_host_whose_ledgers_moved_is_backed_up_encrypted_and_comes_back_without_tiers()
    {
        var under = Under.Encrypted(_books.Under, new KeyRing(new EncryptionKey(1, new byte[32])));
        await using (var book = await Tiered(new DaybookBuilder()).OpenAsync())
        {
            for (var i = 0; i < 100; i++)
                await JarBooks.FillAsync(book, 1);
            foreach (var closed in await ((TieredLedgerStore)book.Storage.Value!.Ledgers).ListAsync().ToListAsync())
                await MoveAsync((TieredLedgerStore)book.Storage.Value.Ledgers, closed);
        }
        var host = Host.CreateApplicationBuilder();
        host.AddDaybook(builder => Tiered(builder));
        using (var running = host.Build())
        {
            await running.StartAsync();
            await running.Services.GetRequiredService<IDaybook>().BackUpAsync(under);
            await running.StopAsync();
        }
        await _books.Book("restored").RestoreAsync(under);
        Assert.Equal(JarBooks.Jars * 100, await JarBooks.SumAsync(_books.Book("restored")));

        DaybookBuilder Tiered(DaybookBuilder builder) =>
            _books.Choose(builder).WithTiers(t => t.Offload(Under.Folder(_books.Folder["history"]), TimeSpan.Zero));

        static async Task MoveAsync(TieredLedgerStore tiers, LedgerId ledger)
        {
            if (await tiers.Offload.CopyAsync(ledger, default))
                await tiers.Offload.DropAsync(ledger, default);
        }
    }

    [Fact]
    public async Task Later_backup_copies_only_what_is_new_and_outlives_the_earlier_one()
    {
        await using (var book = await _books.Book().OpenAsync())
        {
            for (var i = 0; i < 100; i++)
                await JarBooks.FillAsync(book, 1);
            var first = await book.BackUpAsync(_books.Under);
            var second = await book.BackUpAsync(_books.Under);
            await JarBooks.FillAsync(book, 1);
            var third = await book.BackUpAsync(_books.Under);
            Assert.InRange(first.CopiedBytes, 4_000_000, long.MaxValue);
            Assert.Equal(0, second.CopiedBytes);
            Assert.InRange(third.CopiedBytes, 1, 4 << 20); // what is being written: up to 1 MiB for each partition
            var place = new BackupPlace(_books.Under);
            Assert.Equal([first.Name, second.Name, third.Name], (await place.ListAsync()).Select(backup => backup.Name));
            var objects = Directory.GetFiles(_books.Folder["backups"]).Length;
            await place.DropAsync(first.Name);
            await place.DropAsync(second.Name);
            Assert.InRange(Directory.GetFiles(_books.Folder["backups"]).Length, 1, objects - 5);
            Assert.Empty(await place.VerifyAsync());
        }
        await _books.Book("restored").RestoreAsync(_books.Under);
        Assert.Equal(JarBooks.Jars * 101, await JarBooks.SumAsync(_books.Book("restored")));
    }

    [Fact, Soak]
    public async Task Ledger_that_has_grown_shares_what_an_earlier_backup_copied()
    {
        var names = new List<string>();
        var builder = _books.Book().Configure(o => o.LedgerBytes = 256 << 20);
        await using (var book = await builder.OpenAsync())
        {
            for (var backup = 0; backup < 4; backup++)
            {
                for (var i = 0; i < 500; i++)
                    await JarBooks.FillAsync(book, 1);
                var made = await book.BackUpAsync(_books.Under);
                // 20 MB are new, and up to 4 MiB in each partition began before
                Assert.InRange(made.CopiedBytes, 20_000_000, backup == 0 ? 24_000_000 : 38_000_000);
                names.Add(made.Name);
            }
        }
        await new BackupPlace(_books.Under).DropAsync(names[1]);
        Assert.Empty(await new BackupPlace(_books.Under).VerifyAsync());
        foreach (var backup in new[] { 0, 2, 3 })
        {
            await _books.Book(names[backup]).RestoreAsync(_books.Under, new RestoreOptions { Backup = names[backup] });
            Assert.Equal(JarBooks.Jars * 500 * (backup + 1), await JarBooks.SumAsync(_books.Book(names[backup])));
        }
    }

    [Fact, Soak]
    public async Task Clone_reads_the_backup_where_it_is_and_leaves_it_as_it_was()
    {
        await using (var book = await _books.Forgetful().OpenAsync())
        {
            for (var i = 0; i < 500; i++)
                await JarBooks.FillAsync(book, 1);
            await book.BackUpAsync(_books.Under);
        }
        await _books.Forgetful("clone").RestoreAsync(_books.Under, new RestoreOptions { SharesLedgers = true });
        var moved = Directory.GetFiles(_books.Folder["clone/ledgers/segments"]).Sum(file => new FileInfo(file).Length);
        Assert.InRange(moved, 0, 9 << 20); // room that the store keeps ready; nothing was copied
        await using (var clone = await _books.Forgetful("clone").WithTiers(t => t.Offload(_books.Under)).OpenAsync())
        {
            await JarBooks.FillAsync(clone, 1);
            Assert.Equal(JarBooks.Jars * 501, await JarBooks.SumAsync(clone));
            await JarBooks.TruncateAsync(clone);
        }
        Assert.Empty(await new BackupPlace(_books.Under).VerifyAsync());
        await _books.Book("restored").RestoreAsync(_books.Under);
        Assert.Equal(JarBooks.Jars * 500, await JarBooks.SumAsync(_books.Book("restored")));
    }

    [Fact]
    public async Task Restored_book_is_another_one_whose_subscriptions_go_on()
    {
        BookPosition read;
        await using (var book = await _books.Book().OpenAsync())
        {
            await JarBooks.FillAsync(book);
            // the last one is not acknowledged
            Assert.Equal(JarBooks.Jars,
                await book.Streams.SubscribeAsync("audit").Take(JarBooks.Jars).Select(e => e.Recorded).CountAsync());
            read = await book.Streams.HeadAsync();
            await JarBooks.FillAsync(book, 7);
            await book.BackUpAsync(_books.Under);
        }
        var end = await _books.Book("restored").RestoreAsync(_books.Under);
        await using var restored = await _books.Book("restored").OpenAsync();
        var refused = await Assert.ThrowsAsync<DaybookException>(async () => await restored.Streams.ReadAllAsync(read).CountAsync());
        Assert.Equal(ErrorCode.OtherBook, refused.Code);
        await JarBooks.FillAsync(restored, 9);
        Assert.Equal(JarBooks.Jars, await restored.Streams.ReadAllAsync(end).CountAsync());
        var rest = restored.Streams.SubscribeAsync("audit").Take((JarBooks.Jars * 2) + 1)
            .Select(delivered => ((Filled)delivered.Deserialize()).By);
        Assert.Equal(JarBooks.Each + (JarBooks.Jars * (7 + 9)), await rest.SumAsync());
    }

    public void Dispose() => _books.Dispose();

    /// <summary>A clock that is some hours ahead.</summary>
    private sealed class ShiftedTime(int hours) : TimeProvider
    {
        public override DateTimeOffset GetUtcNow() => base.GetUtcNow().AddHours(hours);
    }
}
