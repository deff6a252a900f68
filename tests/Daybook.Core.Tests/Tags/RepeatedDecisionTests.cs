using Daybook.Core.Tests.Engine;

namespace Daybook.Core.Tests.Tags;

/// <summary>A decision that is abandoned leaves nothing behind for the next one.</summary>
public sealed class RepeatedDecisionTests
{
    [Theory, InlineData(1), InlineData(8)]
    public async Task Only_the_last_decision_counts_against_the_limit(int partitions)
    {
        await using var book = await OpenAsync(partitions, maxStreams: 8); // two lines, each with a ticket, its number and a clerk

        var outcomes = await Task.WhenAll(Enumerable.Range(0, 300).Select(_ => book.Send(new Call([1, 2])).AsTask()));

        Assert.All(outcomes, outcome => Assert.IsType<Outcome.Accepted>(outcome));
        Assert.Equal(300, (await book.ReadAsync<Line>(2)).State!.Next);
        Assert.Equal(100, (await book.ReadAsync<Clerk>("2-0")).State!.Calls);
    }

    [Fact]
    public async Task Decision_beyond_the_limit_fails_with_its_own_count()
    {
        await using var book = await OpenAsync(8, maxStreams: 7);
        var error = await Assert.ThrowsAsync<DaybookException>(async () => await book.Send(new Call([1, 2])));
        Assert.Contains("belong to 8 aggregates", error.Message, StringComparison.Ordinal);
    }

    [Theory, InlineData(1), InlineData(8)]
    public async Task Handler_that_invents_its_tags_fails(int partitions)
    {
        await using var book = await OpenAsync(partitions);
        var error = await Assert.ThrowsAsync<DaybookException>(async () => await book.Send(new CallAnybody(1)));
        Assert.Contains("Take new ids from the command", error.Message, StringComparison.Ordinal);
        Assert.IsType<Outcome.Accepted>(await book.Send(new Call([1])));
    }

    [Fact]
    public async Task Each_decision_gets_the_prepared_value_unchanged()
    {
        await using var book = await OpenAsync(8);
        await book.Send(new CallListed(1));
        Assert.NotNull((await book.ReadAsync<Ticket>("first")).State);
    }

    [Theory, InlineData(1), InlineData(8)]
    public async Task State_that_is_folded_in_place_counts_only_recorded_events(int partitions)
    {
        await using var book = await OpenAsync(partitions);

        foreach (var (line, ticket) in Enumerable.Range(0, 6).Select(i => (i, $"t{i}")))
            Assert.IsType<Outcome.Accepted>(await book.Send(new CallCounted(line, "all", ticket)));
        Assert.IsType<Outcome.Rejected>(await book.Send(new CallCounted(1, "all", "T0")));
        await Assert.ThrowsAsync<DaybookException>(async () => await book.Send(new CallCounted(1, "all", "t0")));

        Assert.Equal(6, (await book.ReadAsync<Counter>("all")).State!.Count);
    }

    private static ValueTask<Book> OpenAsync(int partitions, int maxStreams = 100) => new DaybookBuilder().UseMemory()
        .AddHandlers(typeof(Handlers)).AddAggregate<Ticket>().AddAggregate<Clerk>().AddPreparation<Listing>()
        .Configure(options => (options.Partitions, options.MaxStreamsPerTransaction, options.SnapshotEvery) = (partitions, maxStreams, 0))
        .OpenAsync();

    [EventType("repeated.called")]
    public sealed record Called([Tag("called-line")] int Line, [Tag("called-ticket")] string Ticket, [Tag("called-clerk")] string Clerk);

    [EventType("repeated.counted")] public sealed record Counted;

    [Aggregate("called-line")]
    public sealed record Line(int Next)
    {
        public static Line Create(Called e) => new(1);
        public Line Apply(Called e) => new(Next + 1);
    }

    [Aggregate("called-ticket")]
    public sealed record Ticket([Unique] string Number)
    {
        public static Ticket Create(Called e) => new(e.Ticket.ToUpperInvariant());
    }

    [Aggregate("called-clerk")]
    public sealed record Clerk(int Calls)
    {
        public static Clerk Create(Called e) => new(1);
        public Clerk Apply(Called e) => new(Calls + 1);
    }

    /// <summary>JSON cannot restore it, so the book cannot copy it.</summary>
    [Aggregate("called-counter")]
    public sealed class Counter
    {
        public int Count { get; private set; }

        public static Counter Create(Counted e) => new() { Count = 1 };

        public Counter Apply(Counted e)
        {
            Count++;
            return this;
        }
    }

    public sealed record Call(int[] Lines);
    public sealed record CallAnybody(int Line);
    public sealed record CallListed(int Line);
    public sealed record CallCounted(int Line, string Counter, string Ticket);
    public sealed record Waiting(Queue<string> Tickets);

    public sealed class Listing : IPrepare<CallListed, Waiting>
    {
        public ValueTask<Waiting> PrepareAsync(
            CallListed command, CommandId id, CommandOptions options, CancellationToken cancellationToken) =>
            new(new Waiting(new(["first", "second"])));
    }

    public static class Handlers
    {
        public static Decision Handle(Call c, IReadOnlyDictionary<int, Line?> lines) => Decision.EmitAll(
            from line in c.Lines let next = lines[line]?.Next ?? 0 select new Called(line, $"{line}-{next}", $"{line}-{next % 3}"));

        public static Decision Handle(CallAnybody c, Line? line) => Decision.Emit(new Called(c.Line, $"{Guid.NewGuid()}", "ann"));

        public static Decision Handle(CallListed c, Line? line, [Prepared] Waiting waiting) =>
            Decision.Emit(new Called(c.Line, waiting.Tickets.Dequeue(), "ann"));

        public static Decision Handle(CallCounted c, Line? line, Counter? counter) =>
            Decision.Emit(new Called(c.Line, c.Ticket, "ann")).On(c.Counter).Emit(new Counted());
    }
}
