namespace Daybook.Core.Tests.Timers;

/// <summary>The timers of a state that <c>ShouldDelete</c> deletes.</summary>
public sealed class DeletedStateTests
{
    [Theory, InlineData(false), InlineData(true)]
    public void They_do_not_fire_for_its_successor(bool rejoinsAtOnce) => SimulatedBook.Run(async book =>
    {
        await OpenAsync(book);
        await book.SendAsync(new Join("ann", "trial 1"));
        await book.SendAsync(new Join("bob", "trial 2"));

        await book.SendAsync(new Leave("ann", rejoinsAtOnce));
        if (!rejoinsAtOnce)
            await book.SendAsync(new Join("ann", null));
        await book.WaitAsync(100);

        Assert.Equal((0, 1), (await LapsesAsync(book, "ann"), await LapsesAsync(book, "bob")));
    });

    [Fact]
    public void They_end_in_a_transaction_and_those_that_it_sets_stay() => SimulatedBook.Run(async book =>
    {
        await OpenAsync(book);
        await book.SendAsync(new Join("ann", "trial 1"));
        await book.SendAsync(new Join("bob", "trial 2"));

        await book.SendAsync(new LeaveTogether("ann", "bob"));
        await book.SendAsync(new Join("ann", null));
        await book.SendAsync(new Join("bob", null));
        await book.WaitAsync(100);

        Assert.Equal((0, 1), (await LapsesAsync(book, "ann"), await LapsesAsync(book, "bob")));
    });

    private static Task OpenAsync(SimulatedBook book) =>
        book.OpenAsync(builder => builder.AddHandlers(typeof(Handlers)).AddTimers(), partitions: 4);

    private static async Task<int> LapsesAsync(SimulatedBook book, string key) => (await book.Book.ReadAsync<Member>(key)).State!.Lapses;

    [EventType("gym.joined")]
    public sealed record Joined;

    [EventType("gym.left")]
    public sealed record Left;

    [EventType("gym.lapsed")]
    public sealed record Lapsed;

    public sealed record Member(int Lapses)
    {
        public static Member Create(Joined e) => new(0);

        public static bool ShouldDelete(Left e) => e is not null;

        public Member Apply(Lapsed e) => new(Lapses + 1);
    }

    public sealed record Join(string Member, string? Timer);

    public sealed record Leave(string Member, bool Rejoins);

    public sealed record LeaveTogether(string First, string Second);

    public sealed record Lapse(string Member);

    public static class Handlers
    {
        public static Decision Handle(Join c, Member? member, CommandContext context) => c.Timer is null
            ? Decision.Emit(new Joined())
            : Decision.Emit(new Joined()).Schedule(new Lapse(c.Member), context.Time.AddMinutes(1), c.Timer);

        public static Decision Handle(Leave c, Member member) =>
            c.Rejoins ? Decision.Emit(new Left()).And(new Joined()) : Decision.Emit(new Left());

        public static Decision Handle(
            LeaveTogether c, [KeyedBy("First")] Member first, [KeyedBy("Second")] Member second, CommandContext context) =>
            Decision.On(c.First).Emit(new Left()).On(c.Second).Emit(new Left())
                .Schedule(new Lapse(c.Second), context.Time.AddSeconds(30), "trial 2");

        public static Decision Handle(Lapse c, Member member) => Decision.Emit(new Lapsed());
    }
}
