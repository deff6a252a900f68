using Daybook.Embedded.Tests.Truncation;
using Daybook.Tiering.Backups;
using Daybook.Tiering.Tests.Support;

namespace Daybook.Tiering.Tests.Backups;

/// <summary>New books that end before their backup does.</summary>
[Slow]
public sealed class EarlierStateTests : IDisposable
{
    private readonly JarBooks _books = new();

    [Fact]
    public async Task Book_restored_at_a_position_has_what_it_had_there()
    {
        var (positions, sums) = (new List<BookPosition>(), new List<int>());
        await using (var book = await _books.Book().OpenAsync())
        {
            for (var i = 1; i <= 100; i++)
            {
                await JarBooks.FillAsync(book, i);
                if (i % 30 != 0)
                    continue;
                positions.Add(await book.Streams.HeadAsync());
                sums.Add(await JarBooks.SumAsync(book));
            }
            await book.BackUpAsync(_books.Under);
        }
        for (var i = 0; i < positions.Count; i++)
        {
            await _books.Book($"{i}").RestoreAsync(_books.Under, new RestoreOptions { Position = positions[i] });
            await using var restored = await _books.Book($"{i}").OpenAsync();
            Assert.Equal(sums[i], await JarBooks.SumAsync(restored));
            await JarBooks.FillAsync(restored, 1);
            Assert.Equal(sums[i] + JarBooks.Jars, await JarBooks.SumAsync(restored));
        }
    }

    [Fact]
    public async Task Book_restored_at_a_time_has_no_later_command_and_transactions_whole()
    {
        var times = new List<(DateTimeOffset Time, CommandId[] Before)>();
        await using (var book = await _books.Book().OpenAsync())
        {
            await JarBooks.FillAsync(book);
            await using var load = new Pouring(book);
            for (var i = 0; i < Tier.Size(2, soak: 5); i++)
            {
                await load.PourAsync(200);
                CommandId[] before = [.. load.Acknowledged];
                times.Add((DateTimeOffset.UtcNow, before));
            }
            await load.PourAsync(200);
            await book.BackUpAsync(_books.Under);
        }
        foreach (var (time, before) in times)
        {
            var name = $"{time.Ticks}";
            await _books.Book(name).RestoreAsync(_books.Under, new RestoreOptions { Time = time, SharesLedgers = before.Length % 2 == 0 });
            await using var restored = await _books.Book(name).WithTiers(t => t.Offload(_books.Under)).OpenAsync();
            Assert.Equal(JarBooks.Jars * JarBooks.Each, await JarBooks.SumAsync(restored));
            Assert.All(await restored.Streams.ReadAllAsync().ToListAsync(),
                stored => Assert.InRange(stored.Recorded.Metadata.Time, default, time));
            foreach (var id in before)
                Assert.IsType<Outcome.Accepted>(await restored.OutcomeOfAsync(id));
        }
    }

    [Fact, Soak]
    public async Task Book_restored_at_places_that_never_were_one_state_has_transactions_whole()
    {
        string[] least, most;
        await using (var book = await _books.Book().OpenAsync())
        {
            await JarBooks.FillAsync(book);
            least = $"{await book.Streams.HeadAsync()}".Split('-');
            await using (var load = new Pouring(book))
                await load.PourAsync(1000);
            most = $"{await book.Streams.HeadAsync()}".Split('-');
            await book.BackUpAsync(_books.Under);
        }
        var random = new Random(1);
        for (var i = 0; i < 10; i++)
        {
            var places = least.Zip(most, (low, high) => low == high ? low : $"{random.NextInt64(long.Parse(low), long.Parse(high) + 1)}");
            await _books.Book($"{i}").RestoreAsync(_books.Under,
                new RestoreOptions { Position = BookPosition.Parse(string.Join('-', places)) });
            Assert.Equal(JarBooks.Jars * JarBooks.Each, await JarBooks.SumAsync(_books.Book($"{i}")));
        }
    }

    [Fact, Soak]
    public async Task Backup_of_a_truncated_book_can_be_restored_but_not_to_before_it_was_truncated()
    {
        BookPosition early;
        await using (var book = await _books.Forgetful().OpenAsync())
        {
            await JarBooks.FillAsync(book, 1);
            early = await book.Streams.HeadAsync();
            for (var i = 1; i < 500; i++)
                await JarBooks.FillAsync(book, 1);
            await JarBooks.TruncateAsync(book);
            await JarBooks.FillAsync(book, 1);
            await book.BackUpAsync(_books.Under);
        }
        await _books.Book("restored").RestoreAsync(_books.Under);
        Assert.Equal(JarBooks.Jars * 501, await JarBooks.SumAsync(_books.Book("restored")));
        var refused = await Assert.ThrowsAsync<DaybookException>(async () =>
            await _books.Book("early").RestoreAsync(_books.Under, new RestoreOptions { Position = early }));
        Assert.Equal(ErrorCode.Truncated, refused.Code);
        Assert.Contains("earlier backup", refused.Message, StringComparison.Ordinal);
    }

    public static TheoryData<int> Looks => Tier.Range(3, 6, sample: [4]);

    [Theory, Soak]
    [MemberData(nameof(Looks))]
    public async Task Backup_during_which_a_book_is_truncated_has_all_states(int look)
    {
        await using (var book = await _books.Forgetful().OpenAsync())
        {
            for (var i = 0; i < 500; i++)
                await JarBooks.FillAsync(book, 1);
            var looks = 0;
            var coordinator = new PacedCoordinator(book.Storage.Value!.Coordinator, key =>
                key == "journals/0" && ++looks == look ? JarBooks.TruncateAsync(book) : Task.CompletedTask);
            await new BookBackup(book.Storage.Value.Ledgers, coordinator, book.HeadOf, book.Scheduler, book.Time).RunAsync(_books.Under,
                default);
        }
        await _books.Book("restored").RestoreAsync(_books.Under);
        Assert.Equal(JarBooks.Jars * 500, await JarBooks.SumAsync(_books.Book("restored")));
    }

    /// <summary>What stands for the truncated events was written when they were truncated.</summary>
    [Fact, Soak]
    public async Task Book_is_restored_to_before_it_was_truncated_with_all_states_or_not_at_all()
    {
        var positions = new List<(BookPosition Position, int Each)>();
        await using (var book = await _books.Forgetful().OpenAsync())
        {
            await book.SendAsync(new Fill("cold", 7), new CommandId(Guid.NewGuid()));
            for (var i = 1; i <= 500; i++)
            {
                await JarBooks.FillAsync(book, 1);
                if (i % 50 == 0)
                    positions.Add((await book.Streams.HeadAsync(), i));
            }
            await JarBooks.TruncateAsync(book);
            await book.BackUpAsync(_books.Under);
        }
        foreach (var (position, each) in positions)
        {
            try
            {
                await _books.Book($"{each}").RestoreAsync(_books.Under, new RestoreOptions { Position = position });
            }
            catch (DaybookException e) when (e.Code == ErrorCode.Truncated)
            {
                continue;
            }
            await using var restored = await _books.Book($"{each}").OpenAsync();
            Assert.Equal((JarBooks.Jars * each, 7),
                (await JarBooks.SumAsync(restored), (await restored.ReadAsync<Jar>("cold")).State?.Amount));
        }
    }

    public void Dispose() => _books.Dispose();
}
