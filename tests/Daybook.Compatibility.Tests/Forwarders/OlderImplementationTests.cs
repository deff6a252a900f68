using Daybook.Coordination;
using Daybook.Ledgers;
using Daybook.Memory;
using Daybook.Projections;
using Daybook.Projections.Memory;

namespace Daybook.Compatibility.Tests.Forwarders;

/// <summary>Classes that implement only the interface members of 0.1.0-preview.</summary>
public sealed class OlderImplementationTests
{
    [Fact]
    public async Task Ledger_store_without_metadata_carries_a_book_over_a_restart()
    {
        var (store, coordinator) = (new OlderStore(), new MemoryCoordinator());
        DaybookBuilder Builder() => Accounts.InMemory().UseLedgers(_ => new(store)).UseCoordinator(_ => new(coordinator));
        await using (var first = await Builder().OpenAsync())
            await first.FundAsync("alice", 12);

        await using var second = await Builder().OpenAsync();

        Assert.Equal(12, await second.BalanceAsync("alice"));
    }

    [Fact]
    public async Task Ledger_store_with_neither_overload_is_an_error_that_names_the_member()
    {
        ILedgerStore store = new StoreWithoutCreate();

        var error = await Assert.ThrowsAsync<DaybookException>(async () => await store.CreateAsync());

        Assert.Contains("'StoreWithoutCreate' does not implement CreateAsync", error.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Decorator_of_a_book_answers_for_outcomes_and_names_what_it_lacks()
    {
        await using var book = await Accounts.InMemory().OpenAsync();
        IDaybook older = new OlderBook(book);
        var sent = await older.AcceptsAsync(new Open("alice", "EUR"));

        Assert.Equal(sent, await older.OutcomeOfAsync(sent.CommandId));
        var error = await Assert.ThrowsAsync<DaybookException>(async () => await older.Streams.HeadAsync());
        Assert.Contains("'OlderBook' does not implement HeadAsync", error.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void Storage_builder_gets_the_writer_of_a_projection_class()
    {
        var builder = new OlderBuilder();

        ((IStorageBuilder)builder).AddProjectionWriter<Turnovers>((sink, projection) => sink.Writer(projection));

        Assert.Equal("turnover", builder.Writer?.Projection.Name);
    }

    private class StoreWithoutCreate : ILedgerStore
    {
        public int MaxEntryBytes => Inner.MaxEntryBytes;

        public bool OrdersAcrossLedgers => Inner.OrdersAcrossLedgers;

        protected MemoryLedgerStore Inner { get; } = new();

        public ValueTask<ILedgerReader> OpenAsync(LedgerId ledger, CancellationToken token) => Inner.OpenAsync(ledger, token);

        public ValueTask<ILedgerReader> RecoverAsync(LedgerId ledger, CancellationToken token) => Inner.RecoverAsync(ledger, token);

        public ValueTask DeleteAsync(LedgerId ledger, CancellationToken token) => Inner.DeleteAsync(ledger, token);

        public IAsyncEnumerable<LedgerId> ListAsync(CancellationToken token) => Inner.ListAsync(token);
    }

    private sealed class OlderStore : StoreWithoutCreate, ILedgerStore
    {
        public ValueTask<ILedgerWriter> CreateAsync(CancellationToken token = default) => Inner.CreateAsync(token);
    }

    private sealed class OlderBook(Book inner) : IDaybook, IEventStore
    {
        public IEventStore Streams => this;

        public ValueTask<Outcome> SendAsync<TCommand>(TCommand command, CommandId id, CommandOptions? options, CancellationToken token)
            where TCommand : notnull => inner.SendAsync(command, id, options, token);

        public ValueTask<Outcome?> OutcomeOfAsync(CommandId id, CancellationToken token = default) => inner.OutcomeOfAsync(id, token);

        public ValueTask<IReadOnlyList<Position>> PositionsOfAsync(Outcome.Accepted accepted, CancellationToken token) =>
            inner.PositionsOfAsync(accepted, token);

        public ValueTask<Aggregate<TState>> ReadAsync<TState>(object key, StreamVersion? at, CancellationToken token)
            where TState : class => inner.ReadAsync<TState>(key, at, token);

        public ValueTask<JournalOffset> TruncateAsync(PartitionId partition, JournalOffset before, CancellationToken token) =>
            inner.TruncateAsync(partition, before, token);

        public ValueTask<Outcome> AppendAsync(StreamId stream, ExpectedVersion expected, ReadOnlyMemory<EventData> events, CommandId id,
            CommandOptions? options, CancellationToken token) => inner.Streams.AppendAsync(stream, expected, events, id, options, token);

        public IAsyncEnumerable<RecordedEvent> ReadAsync(StreamId stream, StreamVersion? from, ReadDirection direction,
            CancellationToken token) => inner.Streams.ReadAsync(stream, from, direction, token);
    }

    private sealed class OlderBuilder : IStorageBuilder
    {
        private readonly DaybookBuilder _inner = new();

        public IProjectionWriter? Writer { get; private set; }

        public void ChooseLedgers(Func<CancellationToken, ValueTask<ILedgerStore>> open) => _inner.UseLedgers(open);

        public void ChooseCoordinator(Func<CancellationToken, ValueTask<ICoordinator>> open) => _inner.UseCoordinator(open);

        public void ChooseProjectionSink(Func<CancellationToken, ValueTask<IProjectionSink>> open) => _inner.UseProjectionSink(open);

        public void AddProjectionWriter(Func<IProjectionSink, IServiceProvider?, IProjectionWriter> open) =>
            Writer = open(new MemoryProjections(), null);
    }
}
