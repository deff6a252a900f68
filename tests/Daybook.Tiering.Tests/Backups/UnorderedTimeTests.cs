using System.Collections.Concurrent;
using Daybook.Core.Log;
using Daybook.Embedded.Tests.Truncation;
using Daybook.Projections;
using Daybook.Reactions;
using Daybook.Tiering.Tests.Support;
using Microsoft.Extensions.DependencyInjection;

namespace Daybook.Tiering.Tests.Backups;

/// <summary>Restores of books whose times are out of order. A process with a wrong clock writes what an import before 0.3.0 did.</summary>
[Slow]
public sealed class UnorderedTimeTests : IDisposable
{
    private const int Years = 5 * 365 * 24 * 60;
    private static readonly DateTimeOffset s_start = new(2026, 1, 1, 0, 0, 0, TimeSpan.Zero);

    private readonly JarBooks _books = new();
    private readonly Calls _calls = new();

    public void Dispose() => _books.Dispose();

    [Theory]
    [InlineData(new[] { 0, 20, -Years, 30 }, 1)]
    [InlineData(new[] { 0, 20, 5, 30 }, 1)]
    [InlineData(new[] { 0, -Years, 20 }, 11)]
    [InlineData(new[] { 0, Years, 5, 20 }, 111)]
    [InlineData(new[] { 0, Years, 20 }, 1)]
    public async Task Restore_to_a_time_ends_where_the_journal_first_passes_it(int[] minutes, int expected)
    {
        foreach (var (i, minute) in minutes.Index())
            await RunAsync(minute, book => FillAsync(book, "jar", (int)Math.Pow(10, i)));
        await BackUpAsync(40);

        await using var copy = await RestoreAsync(new() { Time = s_start.AddMinutes(10) });

        Assert.Equal(expected, (await copy.ReadAsync<Jar>("jar")).State!.Amount);
    }

    [Theory]
    [InlineData(-Years)]
    [InlineData(-60)]
    [InlineData(Years)]
    public async Task Restore_before_an_unmarked_import_repeats_no_reaction(int minute)
    {
        BookPosition before = null!;
        await RunAsync(0, async book => await HandledAsync(book, await FillAsync(book, "from", 1)));
        await RunAsync(5, async book => before = await book.Streams.HeadAsync());
        await RunAsync(minute, book => JarBooks.FillAsync(book), reacts: false);
        await BackUpAsync(20);

        await using var copy = await RestoreAsync(new() { Position = before });
        await HandledAsync(copy, await FillAsync(copy, "from", 10));

        Assert.Equal([1, 10], _calls);
    }

    [Theory]
    [InlineData(-60)]
    [InlineData(5)]
    [InlineData(Years)]
    public async Task Reaction_sends_again_what_it_sent_under_a_wrong_clock(int minute)
    {
        BookPosition before = null!;
        await RunAsync(0, async book => await HandledAsync(book, await FillAsync(book, "from", 1)));
        await RunAsync(10, async book => (_, before) = (await FillAsync(book, "from", 10), await book.Streams.HeadAsync()), reacts: false);
        await RunAsync(minute, async book => await HandledAsync(book, await FillAsync(book, "from", 1000)));
        await RunAsync(15, async book => await HandledAsync(book, await FillAsync(book, "from", 1000)));
        await BackUpAsync(20);

        await using var copy = await RestoreAsync(new() { Position = before });
        await HandledAsync(copy, await FillAsync(copy, "from", 100));

        Assert.Equal(111, (await copy.ReadAsync<Jar>("to")).State!.Amount);
    }

    [Theory]
    [InlineData(true, 30)]
    [InlineData(true, -60)]
    [InlineData(false, 10)]
    public async Task Subscription_gets_again_the_event_whose_command_is_dropped(bool hasHistory, int minute)
    {
        BookPosition before = null!;
        await RunAsync(0, book => SubscribeAsync(book, 1), reacts: false);
        await RunAsync(10, async book =>
        {
            await FillAsync(book, "from", 10);
            before = await book.Streams.HeadAsync();
        }, reacts: false);
        await RunAsync(minute, book => SubscribeAsync(book, 1000), reacts: false);
        if (!hasHistory)
            await RunAsync(35, ForgetHistoryAsync, reacts: false);
        await BackUpAsync(40);
        _calls.Clear();

        await using var copy = await RestoreAsync(new() { Position = before }, reacts: false);
        await SubscribeAsync(copy, 100);

        Assert.Equal(111, (await copy.ReadAsync<Jar>("to")).State!.Amount);
        Assert.Equal(minute < 0 ? [1, 10, 100] : [10, 100], _calls.ToArray());
    }

    [Fact]
    public async Task Event_that_was_replayed_after_the_restored_time_is_parked_again()
    {
        await RunAsync(0, async book =>
        {
            await FillAsync(book, "from", 10);
            await SubscribeAsync(book, 1, parks: 10);
        }, reacts: false);
        await RunAsync(20, async book =>
        {
            await book.Streams.ReplayAsync(Assert.Single(await book.Streams.ParkedAsync("copies")));
            using var stop = new CancellationTokenSource();
            var subscribing = Task.Run(async () =>
            {
                await foreach (var delivered in book.Streams.SubscribeAsync("copies", cancellationToken: stop.Token))
                    await CopyAsync(book, delivered);
            });
            await Wait.UntilAsync(async () => (await book.Streams.ParkedAsync("copies")).Count == 0, "the event is replayed");
            await stop.CancelAsync();
            await Assert.ThrowsAnyAsync<OperationCanceledException>(() => subscribing);
        }, reacts: false);
        await BackUpAsync(40);

        await using var copy = await RestoreAsync(new() { Time = s_start.AddMinutes(10) }, reacts: false);

        Assert.Equal(1, Assert.Single(await copy.Streams.ParkedAsync("copies")).Version.Value);
    }

    [Theory]
    [InlineData(null)]
    [InlineData(15)]
    public async Task Backup_that_is_dated_ahead_is_not_taken_for_the_newest(int? minute)
    {
        await RunAsync(0, book => FillAsync(book, "jar", 1));
        await BackUpAsync(Years);
        await RunAsync(10, book => FillAsync(book, "jar", 10));
        await BackUpAsync(20);

        await using var copy = await RestoreAsync(new() { Time = minute is null ? null : s_start.AddMinutes(minute.Value) });

        Assert.Equal(11, (await copy.ReadAsync<Jar>("jar")).State!.Amount);
    }

    private async Task RunAsync(int minute, Func<Book, Task> work, bool reacts = true)
    {
        // Only a rollback may leave the reaction a backlog, so the book first runs a release without it.
        if (minute == 0 && reacts)
            await (await OpenAsync("book", minute, reacts: false)).DisposeAsync();

        await using var book = await OpenAsync("book", minute, reacts);
        await work(book);
    }

    private Task BackUpAsync(int minute) => RunAsync(minute, async book => await book.BackUpAsync(_books.Under), reacts: false);

    private async Task<Book> RestoreAsync(RestoreOptions options, bool reacts = true)
    {
        await _books.Book("copy").RestoreAsync(_books.Under, options with { SideEffectsOff = false });
        return await OpenAsync("copy", 50, reacts);
    }

    private ValueTask<Book> OpenAsync(string name, int minute, bool reacts) =>
        (reacts ? _books.Book(name).AddReaction<Copying>() : _books.Book(name))
        .OpenAsync(new ServiceCollection().AddSingleton(_calls).BuildServiceProvider(), new Clock(s_start.AddMinutes(minute)));

    /// <summary>Fills the jar, and runs the subscription until it has copied that and seen its copy.</summary>
    private async Task SubscribeAsync(Book book, int by, int parks = 0)
    {
        await FillAsync(book, "from", by);
        using var stop = new CancellationTokenSource();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(async () =>
        {
            await foreach (var delivered in book.Streams.SubscribeAsync("copies", cancellationToken: stop.Token))
            {
                var amount = ((Filled)delivered.Deserialize()).By;
                if (amount == parks)
                    delivered.Park("later");
                else
                    await CopyAsync(book, delivered);
                if (amount == by && delivered.Recorded.Stream.Value == "jar/to")
                    await stop.CancelAsync();
            }
        });
    }

    private async Task CopyAsync(Book book, DeliveredEvent delivered)
    {
        if (delivered.Recorded.Stream.Value != "jar/from")
            return;
        var by = ((Filled)delivered.Deserialize()).By;
        await book.SendAsync(new Fill("to", by), CommandId.From("copy", $"{delivered.Recorded.Metadata.CommandId}"));
        _calls.Enqueue(by);
    }

    private static async Task ForgetHistoryAsync(Book book)
    {
        var records = book.Storage.Value!.Coordinator;
        foreach (var key in await records.ListAsync(BookKeys.SubscriptionProgress))
            await records.DeleteAsync(key, (await records.ReadAsync(key))!.Version);
    }

    private static async Task<Position> FillAsync(Book book, string jar, int by) =>
        Assert.IsType<Outcome.Accepted>(await book.SendAsync(new Fill(jar, by), new CommandId(Guid.NewGuid()))).Position;

    private static Task HandledAsync(Book book, Position position) => book.Projections.WaitForAsync("reaction:copying", position).AsTask();

    private sealed class Calls : ConcurrentQueue<int>;

    private sealed class Clock(DateTimeOffset now) : TimeProvider
    {
        public override DateTimeOffset GetUtcNow() => now;
    }

    [Reaction("copying")]
    private sealed class Copying(Calls calls) : IReaction
    {
        public bool Concerns(ProjectedEvent projected) => projected.Recorded.Stream.Value == "jar/from";

        public async ValueTask ReactAsync(ReactionContext context, CancellationToken cancellationToken)
        {
            await context.SendAsync(new Fill("to", ((Filled)context.Event).By), cancellationToken: cancellationToken);
            calls.Enqueue(((Filled)context.Event).By);
        }
    }
}
