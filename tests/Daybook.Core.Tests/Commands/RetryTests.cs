using Daybook.Core.Model;
using Daybook.Core.Partition;
using Daybook.Core.Tests.Engine;
using Daybook.Memory;
using Daybook.Servers;
using Microsoft.Extensions.DependencyInjection;

namespace Daybook.Core.Tests.Commands;

/// <summary>A retry gets the recorded outcome whatever fails on its way, unless access is denied. Also from another process.</summary>
public sealed class RetryTests
{
    private static readonly CommandOptions s_ann = new CommandOptions { Tenant = "north" }.With("user", "ann");
    private readonly Script _script = new();
    private readonly CommandId _id = Books.NewId();
    private readonly Buy _buy = new("a");

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task J5_outcome_overrules_a_preparation_or_behavior_that_fails_now(bool isRemote)
    {
        await using var book = await Builder().OpenAsync(Services());
        var client = ClientOf(book, isRemote);
        var first = await client.SendAsync(_buy, _id, s_ann, default);
        Assert.Equal(new Quote(7), Assert.IsType<Outcome.Accepted>(first).Result);

        _script.HasExpired = true;
        Assert.Equal(first, await client.SendAsync(_buy, _id, s_ann, default));
        await Assert.ThrowsAsync<TimeoutException>(async () => await client.SendAsync(_buy, Books.NewId(), s_ann, default));
        _script.HasExpired = false;
        foreach (var failing in new Step[] { Reject("limit"), (_, _, _) => throw new TimeoutException(), FailAfterwards })
        {
            _script.Outer = failing;
            Assert.Equal(first, await client.SendAsync(_buy, _id, s_ann.With("attempt", "2"), default));
        }
        Assert.Equal(1, (await book.ReadAsync<Cart>("a")).Version.Value);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Rejection_stands_for_another_command_tenant_or_user(bool isRemote)
    {
        await using var book = await Builder().OpenAsync(Services());
        var client = ClientOf(book, isRemote);
        await client.SendAsync(_buy, _id, s_ann, default);
        _script.Outer = Reject("no");
        Assert.IsType<Outcome.Rejected>(await client.SendAsync(_buy with { Count = 2 }, _id, s_ann, default));
        foreach (var stranger in new[] { s_ann with { Tenant = "south" }, s_ann with { Tenant = null }, s_ann.With("user", "eve") })
            Assert.IsType<Outcome.Rejected>(await client.SendAsync(_buy, _id, stranger, default));
    }

    [Fact]
    public async Task Authorization_denies_access_also_behind_a_behavior_that_fails()
    {
        await using var book = await Builder().OpenAsync(Services());
        await book.SendAsync(_buy, _id, s_ann);
        (_script.Outer, _script.Inner) = (Reject("limit"), Reject("forbidden"));
        Assert.Equal("forbidden", Assert.IsType<Outcome.Rejected>(await book.SendAsync(_buy, _id, s_ann)).Reason);
        (_script.Outer, _script.Inner) = (null, (_, _, _) => throw new UnauthorizedAccessException());
        await Assert.ThrowsAsync<UnauthorizedAccessException>(async () => await book.SendAsync(_buy, _id, s_ann));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Failure_stands_unless_the_retry_ends_up_with_the_recorded_headers(bool isRemote)
    {
        await using var book = await Builder().OpenAsync(Services());
        var client = ClientOf(book, isRemote);
        _script.Inner = SignedAs("ann");
        var first = await client.SendAsync(_buy, _id, null, default);
        _script.Outer = Reject("no");
        Assert.Equal(first, await client.SendAsync(_buy, _id, null, default));

        foreach (var (outer, inner) in new (Step?, Step?)[] { (null, Reject("no")), (Reject("no"), null), (Reject("no"), SignedAs("eve")) })
        {
            (_script.Outer, _script.Inner) = (outer, inner);
            Assert.Equal("no", Assert.IsType<Outcome.Rejected>(await client.SendAsync(_buy, _id, null, default)).Reason);
        }
        foreach (var (outer, inner) in new (Step?, Step?)[] { (null, (_, _, _) => throw new TimeoutException()), (FailAfterwards, null) })
        {
            (_script.Outer, _script.Inner) = (outer, inner);
            await Assert.ThrowsAsync<TimeoutException>(async () => await client.SendAsync(_buy, _id, null, default));
        }
        await Assert.ThrowsAsync<DaybookException>(async () => await client.SendAsync(new Gone.Buy(), _id, null, default));

        static Step SignedAs(string user) => (_, options, next) => next(options.With("user", user));
    }

    [Fact]
    public async Task Behavior_that_authorizes_is_never_skipped()
    {
        await using var book = await Builder().AddBehavior<Authorization>().OpenAsync(Services());
        await book.SendAsync(_buy, _id);
        _script.Authorization = (_, _, _) => throw new TimeoutException();
        await Assert.ThrowsAsync<TimeoutException>(async () => await book.SendAsync(_buy, _id));
        await Assert.ThrowsAsync<DaybookException>(async () => await book.SendAsync(new Gone.Buy(), _id));
    }

    [Fact]
    public async Task Exception_after_the_first_attempt_reaches_the_sender_and_is_logged_for_the_retry()
    {
        using var log = new LogLines();
        await using var book = await Builder().OpenAsync(Services(), logging: log);
        _script.Inner = FailAfterwards;
        await Assert.ThrowsAsync<TimeoutException>(async () => await book.SendAsync(_buy, _id));
        Assert.IsType<Outcome.Accepted>(await book.SendAsync(_buy, _id));
        Assert.Single(log.Lines, line => line.Contains("replaced by its recorded outcome", StringComparison.Ordinal));
    }

    [Fact]
    public async Task Id_of_another_tenant_is_refused()
    {
        await using var book = await Builder().OpenAsync(Services());
        await book.SendAsync(_buy, _id, s_ann);
        var south = s_ann with { Tenant = "south" };
        var refused = await Assert.ThrowsAsync<DaybookException>(async () => await book.SendAsync(_buy, _id, south));
        Assert.Equal(ErrorCode.CommandIdReused, refused.Code);
    }

    [Fact]
    public async Task J5_outcome_overrules_lower_limits_and_a_removed_handler()
    {
        var (ledgers, coordinator) = (new MemoryLedgerStore(), new MemoryCoordinator());
        var (stream, large, spread) = (new StreamId("raw/1"), new[] { new EventData("t", new byte[9000]) }, new Spread("a", ["b", "c"], 0));
        var (appendId, spreadId, first) = (Books.NewId(), Books.NewId(), new List<Outcome>());
        await using (var book = await Books.Builder(ledgers, coordinator).AddHandlers(typeof(CartHandlers))
            .AddPreparation<Quotes>().OpenAsync(Services()))
        {
            first.Add(await book.Streams.AppendAsync(stream, ExpectedVersion.Any, large, appendId));
            first.Add(await book.SendAsync(spread, spreadId));
            await book.SendAsync(_buy, _id);
        }
        await using var next = await Books.Builder(ledgers, coordinator).AddAggregate<Cart>()
            .Configure(options => (options.MaxRecordBytes, options.MaxStreamsPerTransaction) = (8192, 2)).OpenAsync();
        Assert.Equal(first[0], await next.Streams.AppendAsync(stream, ExpectedVersion.Any, large, appendId));
        Assert.Equal(first[1], await next.SendAsync(spread, spreadId));
        Assert.IsType<Outcome.Accepted>(await next.SendAsync(_buy, _id));
        Assert.IsType<Outcome.Accepted>(await next.SendAsync(nameof(Buy), "{}"u8.ToArray(), _id));
        await Assert.ThrowsAsync<DaybookException>(async () => await next.SendAsync("Other", "{}"u8.ToArray(), _id));
        await Assert.ThrowsAsync<DaybookException>(async () => await next.Streams.AppendAsync(stream, ExpectedVersion.Any, large, _id));
    }

    [Fact]
    public async Task Set_of_expected_versions_reaches_another_process_and_is_not_recorded()
    {
        await using var book = await Builder().OpenAsync(Services());
        var (client, exists) = (ClientOf(book, isRemote: true), new CommandOptions { ExpectedVersion = VersionConditions.NoneOf([0]) });
        Assert.IsType<Outcome.Conflict>(await client.SendAsync(_buy, Books.NewId(), exists, default));
        await client.SendAsync(_buy, Books.NewId(), null, default);
        Assert.IsType<Outcome.Accepted>(await client.SendAsync(_buy, Books.NewId(), exists, default));
        Assert.Equal([PreparedAttribute.Header], (await book.Streams.ReadAsync(new StreamId("cart/a")).LastAsync()).Metadata.Headers!.Keys);
    }

    private delegate ValueTask<Outcome> Step(CommandId id, CommandOptions options, NextBehavior next);

    private static Step Reject(string reason) => (id, _, _) => new(new Outcome.Rejected(id, reason, null));

    private static async ValueTask<Outcome> FailAfterwards(CommandId id, CommandOptions options, NextBehavior next)
    {
        await next(options);
        throw new TimeoutException($"{id}");
    }

    private static DaybookBuilder Builder() => new DaybookBuilder().UseMemory().AddHandlers(typeof(CartHandlers)).AddPreparation<Quotes>()
        .AddBehavior<Outer>().AddBehavior<Inner>();

    private ServiceProvider Services() => new ServiceCollection().AddSingleton(_script).BuildServiceProvider();

    private BookClient ClientOf(Book book, bool isRemote) => !isRemote ? book.Client : BookClient.Remote(
        new CurrentModel(Builder().BuildModel(), new InjectedObjects(Services())), book.Node.Book, new LoopbackNetwork(book.Node),
        new BookClosing(), book.Options, book.Scheduler, book.Time, observedAs: null);

    private sealed class Script
    {
        public bool HasExpired { get; set; }

        public Step? Outer { get; set; }

        public Step? Inner { get; set; }

        public Step? Authorization { get; set; }
    }

    [Authorizes(false)]
    private sealed class Outer(Script script) : ICommandBehavior
    {
        public ValueTask<Outcome> HandleAsync(
            object command, CommandId id, CommandOptions options, NextBehavior next, CancellationToken cancellationToken) =>
            script.Outer?.Invoke(id, options, next) ?? next(options);
    }

    [Authorizes(false)]
    private sealed class Inner(Script script) : ICommandBehavior
    {
        public ValueTask<Outcome> HandleAsync(
            object command, CommandId id, CommandOptions options, NextBehavior next, CancellationToken cancellationToken) =>
            script.Inner?.Invoke(id, options, next) ?? next(options);
    }

    [Authorizes]
    private sealed class Authorization(Script script) : ICommandBehavior
    {
        public ValueTask<Outcome> HandleAsync(
            object command, CommandId id, CommandOptions options, NextBehavior next, CancellationToken cancellationToken) =>
            script.Authorization?.Invoke(id, options, next) ?? next(options);
    }

    private static class Gone
    {
        /// <summary>Has the name of the recorded command, but no handler.</summary>
        public sealed record Buy;
    }

    private sealed record Buy(string Cart, int Count = 1);

    private sealed record Quote(int Price);

    [EventType("tests.retried.v1")]
    private sealed record Bought(int Amount);

    private sealed record Cart(int Total)
    {
        public static Cart Create(Bought e) => new(e.Amount);

        public Cart Apply(Bought e) => new(Total + e.Amount);
    }

    private sealed class Quotes(Script script) : IPrepare<Buy, Quote>
    {
        public ValueTask<Quote> PrepareAsync(Buy command, CommandId id, CommandOptions options, CancellationToken cancellationToken) =>
            script.HasExpired ? throw new TimeoutException() : new(new Quote(7));
    }

    private static class CartHandlers
    {
        public static Decision<Quote> Handle(Buy c, Cart? cart, [Prepared] Quote quote) =>
            Decision.Emit(new Bought(c.Count * quote.Price)).Return(quote);
    }
}
