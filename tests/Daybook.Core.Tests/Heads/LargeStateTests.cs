using System.Collections.Immutable;
using Daybook.Core.Partition;
using Daybook.Core.Tests.Engine;
using Daybook.Memory;

namespace Daybook.Core.Tests.Heads;

/// <summary>The budget has room for about 5,000 small states, or 2.6 MB.</summary>
public sealed class LargeStateTests
{
    private const int Count = 400;
    private const int Characters = 10_000;

    private readonly MemoryLedgerStore _ledgers = new();
    private readonly MemoryCoordinator _records = new();

    [Theory, InlineData(1 << 20), InlineData(long.MaxValue)]
    public void Budget_must_fit_the_process(long budget)
    {
        var error = Assert.Throws<DaybookException>(new DaybookOptions { MemoryBudget = budget }.Validate);
        Assert.Contains("that this process may use", error.Message, StringComparison.Ordinal);
    }

    [Theory, InlineData(1, true), InlineData(1, false), InlineData(50, true)]
    public async Task Large_states_are_cached_as_far_as_the_budget_allows(int events, bool isImmutable)
    {
        var text = new string('x', Characters / events);
        await using (var book = await OpenAsync())
        {
            await SendAsync(events, key => isImmutable ? book.Send(new Dictate(key, text)) : book.Send(new Sketch(key, text)));
            Assert.InRange(await CachedAsync(book), 50, Count / 2);
        }
        await using var again = await OpenAsync();

        for (var i = 0; i < Count; i++)
        {
            Assert.Equal(events, isImmutable ? (await again.ReadAsync<Letter>($"{i}")).State!.Lines.Length
                : (await again.ReadAsync<Draft>($"{i}")).State!.Lines.Count);
        }

        Assert.InRange(await CachedAsync(again), 50, Count / 2);
    }

    [Theory, InlineData(0, 1), InlineData(2, 1), InlineData(2, 100)]
    public async Task Large_states_of_small_events_count(int earlierEvents, int earlierSeats)
    {
        await using var book = await OpenAsync();
        await SendAsync(earlierEvents, key => book.Send(new Furnish(key, earlierSeats)));

        await SendAsync(events: 1, key => book.Send(new Furnish(key, 2500)));

        Assert.InRange(await CachedAsync(book), 50, Count / 2);
    }

    [Fact]
    public async Task State_from_its_head_counts_by_its_objects_if_it_has_many_elements()
    {
        await using (var first = await OpenAsync())
        {
            await first.Send(new Furnish("a", 200));
            await first.OwnerOf(default).Heads.FlushAsync();
        }
        await using var book = await OpenAsync();

        await book.ReadAsync<Auditorium>("a");

        var bytes = new InspectRequest<int>(partition => partition.State.Streams.All.Max(head => head.Hot?.Bytes ?? 0));
        book.OwnerOf(default).Post(bytes);
        Assert.InRange(await bytes.Task, 200 * sizeof(long), 2000);
    }

    [Fact]
    public async Task Small_states_of_large_events_stay_cached()
    {
        await using var book = await OpenAsync();

        await SendAsync(events: 2, key => book.Send(new Tally(key, new string('x', Characters))));

        Assert.Equal(Count, await CachedAsync(book));
    }

    [Fact]
    public async Task Number_of_states_that_the_application_has_chosen_is_kept()
    {
        await using var book = await OpenAsync(cachedStates: 1000);

        await SendAsync(events: 1, key => book.Send(new Dictate(key, new string('x', Characters))));

        Assert.Equal(Count, await CachedAsync(book));
    }

    private static async Task SendAsync(int events, Func<string, ValueTask<Outcome>> send)
    {
        foreach (var some in Enumerable.Range(0, Count).Chunk(20))
        {
            for (var round = 0; round < events; round++)
                await Task.WhenAll(some.Select(async i => Assert.IsType<Outcome.Accepted>(await send($"{i}"))));
        }
    }

    private static async Task<int> CachedAsync(Book book)
    {
        var request = new InspectRequest<int>(partition => partition.State.Streams.All.Count(head => head.Hot?.State is not null));
        book.OwnerOf(default).Post(request);
        return await request.Task;
    }

    private ValueTask<Book> OpenAsync(int cachedStates = 100_000) =>
        Books.Builder(_ledgers, _records, o => (o.Partitions, o.MemoryBudget, o.CachedStates) = (1, 16 << 20, cachedStates))
            .AddHandlers(typeof(Office)).OpenAsync();

    [EventType("office.written")]
    public sealed record Written(string Text);

    public sealed record Dictate(string Letter, string Text);

    public sealed record Sketch(string Draft, string Text);

    public sealed record Tally(string Counter, string Text);

    public sealed record Letter(ImmutableArray<string> Lines)
    {
        public static Letter Create(Written e) => new([e.Text]);

        public Letter Apply(Written e) => new(Lines.Add(e.Text));
    }

    public sealed record Draft(List<string> Lines)
    {
        public static Draft Create(Written e) => new([e.Text]);
    }

    public sealed record Counter(int Characters)
    {
        public static Counter Create(Written e) => new(e.Text.Length);

        public Counter Apply(Written e) => new(Characters + e.Text.Length);
    }

    [EventType("office.furnished")]
    public sealed record Furnished(int Seats);

    public sealed record Furnish(string Auditorium, int Seats);

    public sealed record Auditorium(ImmutableArray<long> Seats)
    {
        public static Auditorium Create(Furnished e) => new([.. new long[e.Seats]]);

        public Auditorium Apply(Furnished e) => new([.. Seats, .. new long[e.Seats]]);
    }

    private static class Office
    {
        public static Decision Handle(Furnish c, Auditorium? auditorium) => Decision.Emit(new Furnished(c.Seats));

        public static Decision Handle(Dictate c, Letter? letter) => Decision.Emit(new Written(c.Text));

        public static Decision Handle(Sketch c, Draft? draft) => Decision.Emit(new Written(c.Text));

        public static Decision Handle(Tally c, Counter? counter) => Decision.Emit(new Written(c.Text));
    }
}
