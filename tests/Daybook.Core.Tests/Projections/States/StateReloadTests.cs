using Daybook.Core.Features;
using Daybook.Core.Tests.Engine;
using Daybook.Core.Tests.Upgrading;
using Daybook.Projections;
using Daybook.Projections.Memory;
using Daybook.Testing.Time;

namespace Daybook.Core.Tests.Projections.States;

/// <summary>A read model of states is built from the aggregates where their events are gone.</summary>
public sealed class StateReloadTests
{
    private const int Jars = 300;

    private readonly ManualTime _time = new();
    private readonly ReleasedBook _book = new(builder => builder.AddHandlers(typeof(Handlers)));
    private readonly MemoryProjections _sink = new();
    private int _partitions = 4;

    [Theory, InlineData(1), InlineData(4)]
    public async Task Idle_and_active_aggregates_of_all_tenants_have_their_states_after_expiry(int partitions)
    {
        _partitions = partitions;
        await ExpireAsync();

        await using var book = await OpenAsync(builder => builder.AddReadModel<Jar>());
        await book.Send(new Fill("j0", -30));

        Assert.Equal(970, (await book.ReadModel<Jar>().GetAsync("j0"))!.Amount);
        await ExpectEqualAsync(book);
        using var entered = book.EnterTenant("north");
        Assert.Equal(7, await book.ReadModel<Jar>().Query().SumAsync(jar => jar.Amount));
    }

    [Fact]
    public async Task Sum_never_includes_half_a_transfer()
    {
        await using var book = await new DaybookBuilder().UseMemory().AddHandlers(typeof(Handlers)).AddReadModel<Jar>().OpenAsync();
        for (var number = 0; number < 8; number++)
            await book.Send(new Fill($"j{number}", 1000));
        Assert.Equal(8000, await book.ReadModel<Jar>().Query().SumAsync(jar => jar.Amount));

        var pouring = Task.WhenAll(Enumerable.Range(0, 8).Select(async number =>
        {
            for (var round = 0; round < 50; round++)
                await book.Send(new Pour($"j{number}", $"j{(number + 3) % 8}"));
        }));

        do
            Assert.Equal(8000, await book.ReadModel<Jar>().Query().SumAsync(jar => jar.Amount));
        while (!pouring.IsCompleted);
        await pouring;
    }

    [Fact]
    public async Task Truncated_book_gives_the_states_too()
    {
        _partitions = 1;
        await using (var first = await OpenAsync(builder => builder))
        {
            await FillAsync(first);
            await ReleasedBook.TruncateAsync(first);
        }

        await using var book = await OpenAsync(builder => builder.AddReadModel<Jar>());

        await ExpectEqualAsync(book);
    }

    [Fact]
    public async Task Commands_during_the_reload_count_once_and_as_a_whole()
    {
        await ExpireAsync();
        var sink = new SteppedSink(_sink);
        await using var book = await OpenAsync(builder => builder.UseProjectionSink(_ => new(sink)).AddReadModel<Jar>());
        var random = new Random(1);
        sink.BeforeWrite = async () =>
        {
            for (var sent = 0; sent < 40 && sink.Writes < 6; sent++)
            {
                var from = random.Next(Jars);
                var to = (from + 1 + random.Next(Jars - 1)) % Jars;
                await (sent % 2 == 0 ? book.Send(new Pour($"j{from}", $"j{to}")) : book.Send(new Pair($"j{from}", $"j{to}")));
            }
        };

        Assert.Equal(Jars * 1000, await book.ReadModel<Jar>().Query().SumAsync(jar => jar.Amount) - 7);
        await ExpectEqualAsync(book);
    }

    [Fact]
    public async Task Interrupted_reload_starts_again()
    {
        await ExpireAsync();
        var sink = new SteppedSink(_sink);
        await using var book = await OpenAsync(builder => builder.UseProjectionSink(_ => new(sink)).AddReadModel<Jar>());
        sink.BeforeWrite = async () =>
        {
            await book.Send(new Pour("j1", "j2"));
            if (sink.Writes == 4)
            {
                sink.BeforeWrite = static () => Task.CompletedTask;
                throw new TimeoutException("The sink is away.");
            }
        };

        await Servers.Wait.UntilAsync(
            () =>
            {
                _time.Advance(TimeSpan.FromMilliseconds(100));
                return book.Projections.Status.All(status => status.State == ProjectionState.Running);
            },
            "the read model has caught up");

        Assert.InRange(sink.Writes, 8, int.MaxValue);
        await ExpectEqualAsync(book);
    }

    [Fact]
    public async Task Build_that_returns_after_its_events_have_expired_loses_deleted_aggregates_and_gets_the_rest()
    {
        await using (var first = await OpenAsync(builder => builder.AddReadModel<Jar>()))
        {
            await first.Send(new Fill("gone", 1));
            await first.Send(new Fill("j0", 5));
            Assert.Equal(2, await first.ReadModel<Jar>().Query().CountAsync());
        }
        await using (var without = await OpenAsync(builder => builder))
            await without.Admin.DeleteAggregatesAsync([new("jar/gone")]);
        await ExpireAsync();

        await using var book = await OpenAsync(builder => builder.AddReadModel<Jar>());

        Assert.Null(await book.ReadModel<Jar>().GetAsync("gone"));
        await ExpectEqualAsync(book);
    }

    private static async Task FillAsync(Book book)
    {
        await Task.WhenAll(Enumerable.Range(0, Jars).Select(number => book.Send(new Fill($"j{number}", 1000)).AsTask()));
        await book.ForTenant("north").SendAsync(new Fill("j0", 7), new CommandId(Guid.NewGuid()));
    }

    private static async Task ExpectEqualAsync(Book book)
    {
        foreach (var key in Enumerable.Range(0, Jars).Select(number => $"j{number}"))
            Assert.Equal((await book.ReadAsync<Jar>(key)).State, await book.ReadModel<Jar>().GetAsync(key));
    }

    private async Task ExpireAsync()
    {
        await using (var first = await OpenAsync(builder => builder))
            await FillAsync(first);
        _time.Advance(TimeSpan.FromDays(40));
        await using var book = await OpenAsync(builder => builder);
        await book.Expiry!.WorkAsync(rests: false, default);
        await Assert.ThrowsAsync<DaybookException>(async () => await book.Streams.ReadAsync(new StreamId("jar/j1")).ToListAsync());
    }

    private ValueTask<Book> OpenAsync(Func<DaybookBuilder, DaybookBuilder> release) => release(
        _book.Builder().UseProjectionSink(_ => new(_sink)).Configure(options => options.Partitions = _partitions)
            .WithRetention(policies => policies.Category<Jar>(Retention.For(TimeSpan.FromDays(30))))).OpenAsync(time: _time);

    [EventType("jar.filled.v1")]
    public sealed record Filled(int Amount);

    [EventType("jar.paired.v1")]
    public sealed record Paired([Tag("jar")] string Left, [Tag("jar")] string Right);

    public sealed record Jar(int Amount, int Pairs = 0)
    {
        public static Jar Create(Filled e) => new(e.Amount);

        public Jar Apply(Filled e) => this with { Amount = Amount + e.Amount };

        public Jar Apply(Paired e) => this with { Pairs = Pairs + 1 };
    }

    public sealed record Fill(string Jar, int Amount);

    public sealed record Pour(string From, string To);

    public sealed record Pair(string Left, string Right);

    public static class Handlers
    {
        public static Decision Handle(Fill c, Jar? jar) => Decision.Emit(new Filled(c.Amount));

        public static Decision Handle(Pour c, Jar from, Jar to) => Decision.On(c.From).Emit(new Filled(-1)).On(c.To).Emit(new Filled(1));

        public static Decision Handle(Pair c, Jar left, Jar right) => Decision.Emit(new Paired(c.Left, c.Right));
    }
}
