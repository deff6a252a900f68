using Daybook.Core.Log;
using Daybook.Embedded;
using Daybook.Embedded.Tests.Truncation;
using Daybook.Projections;
using Daybook.Reactions;
using Daybook.Tiering.Tests.Support;

namespace Daybook.Tiering.Tests.Promotion;

/// <summary>What belongs to a book beside its events moves with it.</summary>
public sealed class PromotedPartsTests : IDisposable
{
    private readonly JarBooks _books = new();

    [Fact]
    public async Task Subscriptions_of_a_promoted_book_go_on()
    {
        await using (var book = await _books.Book().OpenAsync())
        {
            await JarBooks.FillAsync(book, 3);
            // the last one is not acknowledged
            Assert.Equal(JarBooks.Jars,
                await book.Streams.SubscribeAsync("audit").Take(JarBooks.Jars).Select(e => e.Recorded).CountAsync());
            await book.PromoteAsync(_books.Book("larger"));
        }
        await using var promoted = await _books.Book("larger").OpenAsync();
        await JarBooks.FillAsync(promoted, 9);
        var rest = promoted.Streams.SubscribeAsync("audit").Take(JarBooks.Jars + 1)
            .Select(delivered => ((Filled)delivered.Deserialize()).By);
        Assert.Equal(3 + (JarBooks.Jars * 9), await rest.SumAsync());
    }

    [Fact]
    public async Task Timers_of_a_promoted_book_are_sent()
    {
        await using (var book = await _books.Book().AddTimers().OpenAsync())
        {
            await JarBooks.FillAsync(book);
            Assert.IsType<Outcome.Accepted>(
                await book.SendAsync(new Drip("0", 6, DateTimeOffset.UtcNow.AddSeconds(1)), new CommandId(Guid.NewGuid())));
            await book.PromoteAsync(_books.Book("larger"));
        }
        await using var promoted = await _books.Book("larger").AddTimers().OpenAsync();
        var filled = promoted.Streams.SubscribeAsync(filter: new EventFilter { Category = "jar" })
            .Select(next => (next.Deserialize() as Filled)?.By);
        Assert.Equal(6, await filled.FirstAsync(by => by == 6));
    }

    [Fact]
    public async Task Plugins_of_a_promoted_book_are_still_agreed_on()
    {
        var agreed = "{\"Serving\":[]}"u8.ToArray();
        await using (var book = await _books.Book().OpenAsync())
        {
            await book.Storage.Value!.Coordinator.CreateAsync("plugins", agreed);
            await book.PromoteAsync(_books.Book("larger"));
        }
        await using var promoted = await _books.Book("larger").OpenAsync();
        Assert.Equal(agreed, (await promoted.Storage.Value!.Coordinator.ReadAsync("plugins"))?.Value.ToArray());
    }

    [Fact, Soak]
    public async Task Truncated_book_and_clone_are_promoted()
    {
        await using (var book = await _books.Forgetful().OpenAsync())
        {
            for (var i = 0; i < 500; i++)
                await JarBooks.FillAsync(book, 1);
            await JarBooks.TruncateAsync(book);
            await book.BackUpAsync(_books.Under);
            await book.PromoteAsync(_books.Forgetful("larger"));
        }
        Assert.Equal(JarBooks.Jars * 500, await JarBooks.SumAsync(_books.Forgetful("larger")));
        await _books.Forgetful("clone").RestoreAsync(_books.Under, new RestoreOptions { SharesLedgers = true });
        await using (var clone = await _books.Forgetful("clone").WithTiers(t => t.Offload(_books.Under)).OpenAsync())
        {
            await JarBooks.FillAsync(clone, 1);
            await clone.PromoteAsync(_books.Forgetful("grown"));
        }
        Assert.Equal(JarBooks.Jars * 501, await JarBooks.SumAsync(_books.Forgetful("grown")));
        Assert.Empty(await new BackupPlace(_books.Under).VerifyAsync());
    }

    [Fact, Soak]
    public async Task Promotion_that_is_cancelled_at_any_step_leaves_one_book_that_opens()
    {
        for (var step = 1; ; step++)
        {
            var name = $"book{step}";
            using var cancel = new CancellationTokenSource();
            var writes = 0;
            var isPromoted = false;
            await using (var book = await _books.Book(name).OpenAsync())
            {
                await JarBooks.FillAsync(book);
                try
                {
                    await book.PromoteAsync(Target(), cancel.Token);
                    isPromoted = true;
                }
                catch (OperationCanceledException)
                {
                }
            }
            Assert.Equal(JarBooks.Jars * JarBooks.Each, await JarBooks.SumAsync(_books.Book(isPromoted ? $"{name}-larger" : name)));
            await Assert.ThrowsAsync<DaybookException>(async () => await _books.Book(isPromoted ? name : $"{name}-larger").OpenAsync());
            if (isPromoted)
                return;

            DaybookBuilder Target()
            {
                var builder = _books.Book($"{name}-larger");
                var open = builder.Coordinator!;
                return builder.UseCoordinator(async token => new PacedCoordinator(
                    await open(token), written: _ => ++writes == step ? cancel.CancelAsync() : Task.CompletedTask));
            }
        }
    }

    [Fact]
    public async Task Reactions_of_a_promoted_book_go_on_with_the_read_models_that_it_had()
    {
        await using (var book = await _books.Book().AddReaction<Taste>().OpenAsync())
        {
            await JarBooks.FillAsync(book, 1); // nobody gets to taste it
            await book.PromoteAsync(_books.Book("larger"));
        }
        Taste.Waits.SetResult();
        await using var promoted = await _books.Book("larger").UseSqliteProjections(_books.Folder["book/read-models.db"])
            .AddReaction<Taste>().OpenAsync();
        await promoted.IdleAsync();
        Assert.True(Taste.Tasted >= JarBooks.Jars, "the promoted book had reacted to every jar");
    }

    [Fact, Soak]
    public async Task Book_that_is_promoted_while_a_journal_goes_on_in_a_new_ledger_has_all_ledgers()
    {
        SlowLedgers? slow = null;
        var (builder, sent) = (_books.Book().Configure(o => o.Partitions = 1), 0);
        var (ledgers, coordinator) = (builder.Ledgers!, builder.Coordinator!);
        builder.UseLedgers(async token => slow = new SlowLedgers(await ledgers(token), LedgerPurpose.Journal));
        builder.UseCoordinator(async token =>
        {
            var records = await coordinator(token);
            return new PacedCoordinator(records, async key =>
            {
                if (key != "journals/0" || !slow!.Begun.Task.IsCompleted || !slow.GoesOn.TrySetResult())
                    return;
                for (var version = (await records.ReadAsync(key))!.Version; (await records.ReadAsync(key))!.Version == version;)
                    await Task.Yield();
            });
        });
        await using (var book = await builder.OpenAsync())
        {
            var filling = Assert.ThrowsAsync<DaybookException>(async () =>
            {
                for (; ; sent++)
                    await book.SendAsync(new Fill("one", 1), new CommandId(Guid.NewGuid()));
            });
            await slow!.Begun.Task;
            await book.PromoteAsync(_books.Book("larger"));
            await filling;
        }
        await using var promoted = await _books.Book("larger").Configure(o => o.Partitions = 1).OpenAsync();
        Assert.InRange((await promoted.ReadAsync<Jar>("one")).State!.Amount, sent, sent + 1);
    }

    [Fact]
    public async Task Book_that_has_lost_a_ledger_is_not_promoted()
    {
        await using (var book = await _books.Book().OpenAsync())
            await JarBooks.FillAsync(book);
        await using var damaged = await _books.Book().OpenAsync();
        await damaged.Storage.Value!.Ledgers.DeleteAsync(new LedgerId(0)); // the first of a journal
        Assert.Equal(ErrorCode.Corrupted,
            (await Assert.ThrowsAsync<DaybookException>(async () => await damaged.PromoteAsync(_books.Book("larger")))).Code);
    }

    public void Dispose() => _books.Dispose();

    [Reaction("taste")]
    internal sealed class Taste : IReaction
    {
        private static int s_tasted;

        public static TaskCompletionSource Waits { get; } = new();

        public static int Tasted => Volatile.Read(ref s_tasted);

        public bool Concerns(ProjectedEvent projected) => projected.Body is Filled;

        public async ValueTask ReactAsync(ReactionContext context, CancellationToken cancellationToken)
        {
            await Waits.Task.WaitAsync(cancellationToken);
            Interlocked.Increment(ref s_tasted);
        }
    }
}
