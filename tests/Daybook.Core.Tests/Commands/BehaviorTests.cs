using Daybook.Core.Tests.Engine;
using Microsoft.Extensions.DependencyInjection;

namespace Daybook.Core.Tests.Commands;

/// <summary>Behaviours run around every command, in the process that sends it.</summary>
public sealed class BehaviorTests
{
    private readonly Log _log = new();

    [Fact]
    public async Task Behaviours_run_in_order_around_the_decision_and_see_its_outcome()
    {
        await using var book = await OpenAsync(b => b.AddBehavior<Outer>().AddBehavior<Inner>());
        await book.SendAsync(new Open("a", 10), Books.NewId());
        Assert.Equal(["outer: Open", "inner: Open", "inner: Accepted", "outer: Accepted"], _log);
        _log.Clear();
        await book.SendAsync(new Change("a", -100), Books.NewId());
        Assert.Equal("outer: Rejected", _log[^1]);
    }

    [Fact]
    public async Task Options_that_a_behaviour_gives_are_recorded_in_every_partition_of_a_transaction()
    {
        await using var book = await OpenAsync(b => b.AddBehavior<Signing>());
        foreach (var wallet in Wallets)
            await book.SendAsync(new Open(wallet, 10), Books.NewId());
        var spread = await book.SendAsync(new Spread(Wallets[0], Wallets[1..], 0), Books.NewId());
        await book.PositionsOfAsync((Outcome.Accepted)spread); // waits until all partitions show it
        foreach (var wallet in Wallets)
        {
            var events = await book.Streams.ReadAsync(new StreamId($"wallet/{wallet}")).ToListAsync();
            Assert.Equal(2, events.Count);
            Assert.All(events, e => Assert.Equal("ada", e.Metadata.Headers!["user"]));
        }
    }

    [Fact]
    public async Task Behaviour_that_answers_itself_keeps_the_command_from_being_recorded()
    {
        await using var book = await OpenAsync(b => b.AddBehavior<Closed>());
        var id = Books.NewId();
        var outcome = await book.SendAsync(new Open("a", 10), id);
        Assert.Equal("closed", Assert.IsType<Outcome.Rejected>(outcome).Reason);
        Assert.Null(await book.OutcomeOfAsync(id));
    }

    [Fact]
    public async Task Wrong_options_of_a_behaviour_are_refused_like_those_of_a_sender()
    {
        await using var book = await OpenAsync(b => b.AddBehavior<Verbose>());
        var refused = await Assert.ThrowsAsync<DaybookException>(async () => await book.SendAsync(new Open("a", 10), Books.NewId()));
        Assert.Equal((ErrorCode.InvalidArgument, true), (refused.Code, refused.Message.Contains("'essay'", StringComparison.Ordinal)));
    }

    [Fact]
    public void Behaviour_that_cannot_be_made_keeps_the_book_from_starting()
    {
        using var services = new ServiceCollection().BuildServiceProvider();
        var refused = Assert.Throws<DaybookException>(
            () => new DaybookBuilder().UseMemory().AddHandlers(typeof(WalletHandlers)).AddBehavior<Outer>().Start(services));
        Assert.Contains(nameof(Outer), refused.Message, StringComparison.Ordinal);
    }

    private static readonly string[] Wallets = ["a", "b", "c", "d"];

    private ValueTask<Book> OpenAsync(Action<DaybookBuilder> add)
    {
        var builder = new DaybookBuilder().UseMemory().AddHandlers(typeof(WalletHandlers));
        add(builder);
        return builder.OpenAsync(new ServiceCollection().AddSingleton(_log).BuildServiceProvider());
    }

    private sealed class Log : List<string>;

    [Authorizes(false)]
    private abstract class Logging(Log log, string name) : ICommandBehavior
    {
        public async ValueTask<Outcome> HandleAsync(
            object command, CommandId id, CommandOptions options, NextBehavior next, CancellationToken cancellationToken)
        {
            log.Add($"{name}: {command.GetType().Name}");
            var outcome = await next(options);
            log.Add($"{name}: {outcome.GetType().Name}");
            return outcome;
        }
    }

    private sealed class Outer(Log log) : Logging(log, "outer");

    private sealed class Inner(Log log) : Logging(log, "inner");

    [Authorizes(false)]
    private sealed class Signing : ICommandBehavior
    {
        public ValueTask<Outcome> HandleAsync(
            object command, CommandId id, CommandOptions options, NextBehavior next, CancellationToken cancellationToken) =>
            next(options.With("user", "ada"));
    }

    [Authorizes(false)]
    private sealed class Verbose : ICommandBehavior
    {
        public ValueTask<Outcome> HandleAsync(
            object command, CommandId id, CommandOptions options, NextBehavior next, CancellationToken cancellationToken) =>
            next(options.With("essay", new('x', 4001)));
    }

    [Authorizes(false)]
    private sealed class Closed : ICommandBehavior
    {
        public ValueTask<Outcome> HandleAsync(
            object command, CommandId id, CommandOptions options, NextBehavior next, CancellationToken cancellationToken) =>
            new(new Outcome.Rejected(id, "closed", null));
    }
}
