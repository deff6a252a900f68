using Daybook.Core.Tests.Engine;
using Daybook.Memory;
using Daybook.Projections;
using Daybook.Reactions;
using Daybook.Testing.Simulation;

namespace Daybook.Core.Tests.Scheduling;

/// <summary>The real book on one thread: hosts, owners, journals, feeds, projections and reactions.</summary>
public sealed class SimulatedBookTests
{
    private const int Wallets = 12;

    [Fact]
    public void A_whole_book_runs_on_one_thread()
    {
        var run = new BookRun(1);

        run.Run();

        Assert.Single(run.Threads);
        Assert.Equal(Wallets * 100, run.Total);
        Assert.Equal(Wallets * 100, run.Projected);
    }

    [Theory, InlineData(false), InlineData(true)]
    public void The_same_seed_gives_the_same_book(bool ordered)
    {
        for (var seed = 1; seed <= Tier.Size(3, soak: 20); seed++)
        {
            var (first, second) = (new BookRun(seed, ordered), new BookRun(seed, ordered));
            first.Run();
            second.Run();

            Assert.Equal(first.Trace, second.Trace);
        }
    }

    private sealed class BookRun(int seed, bool ordered = false)
    {
        private readonly SimulatedScheduler _scheduler = new(seed);
        private readonly Random _random = new(seed);
        private readonly List<Outcome.Accepted> _accepted = [];
        private long _lastId;

        public HashSet<int> Threads { get; } = [];

        public int Total { get; private set; }

        public int Projected { get; private set; }

        public ulong Trace => _scheduler.Trace;

        public void Run() => _scheduler.Run(async () =>
        {
            var ledgers = new MemoryLedgerStore(ordered) { Scheduler = _scheduler };
            var coordinator = new MemoryCoordinator { Scheduler = _scheduler };
            for (var life = 0; life < 2; life++)
            {
                var book = await new DaybookBuilder()
                    .UseScheduler(_scheduler).UseLedgers(_ => new(ledgers)).UseCoordinator(_ => new(coordinator))
                    .AddHandlers(typeof(WalletHandlers)).AddProjection<Balances, Balance>().AddReaction<Notes>()
                    .Configure(options => options.Partitions = 4)
                    .OpenAsync(time: _scheduler.Time).ConfigureAwait(false);
                await using var closing = book.ConfigureAwait(false);
                await Task.WhenAll(Enumerable.Range(0, Wallets).Select(i => UseAsync(book, life, i))).ConfigureAwait(false);
                await CheckAsync(book).ConfigureAwait(false);
            }
        });

        private async Task UseAsync(Book book, int life, int wallet)
        {
            if (life == 0)
            {
                await SendAsync(book, new Open($"{wallet}", int.MaxValue)).ConfigureAwait(false);
                await SendAsync(book, new Change($"{wallet}", 100)).ConfigureAwait(false);
            }
            for (var i = 0; i < 5; i++)
                await SendAsync(book, new Move($"{wallet}", $"{(wallet + 1 + _random.Next(Wallets - 1)) % Wallets}", _random.Next(60)))
                    .ConfigureAwait(false);
        }

        private async Task SendAsync<T>(Book book, T command)
            where T : notnull
        {
            var id = new byte[16];
            BitConverter.TryWriteBytes(id, ++_lastId);
            var outcome = await book.SendAsync(command, new CommandId(new Guid(id))).ConfigureAwait(false);
            Threads.Add(Environment.CurrentManagedThreadId);
            _scheduler.Note((outcome as Outcome.Accepted)?.Position.Offset.Value ?? -1);
            if (outcome is Outcome.Accepted accepted)
                _accepted.Add(accepted);
        }

        private async Task CheckAsync(Book book)
        {
            (Total, Projected) = (0, 0);
            for (var i = 0; i < Wallets; i++)
                Total += (await book.ReadAsync<Wallet>($"{i}").ConfigureAwait(false)).State?.Amount ?? 0;
            foreach (var accepted in _accepted)
            {
                foreach (var position in await book.PositionsOfAsync(accepted).ConfigureAwait(false))
                    await book.Projections.WaitForAsync("balances", position).ConfigureAwait(false);
            }
            await foreach (var (_, balance) in book.ReadModel<Balance>().QueryAsync().ConfigureAwait(false))
                Projected += balance.Amount;
        }
    }

    public sealed record Balance(string Wallet, int Amount);

    [Projection("balances")]
    public sealed class Balances : IDocumentProjection<Balance>
    {
        public IEnumerable<string> KeysOf(ProjectedEvent projected) => [projected.Recorded.Stream.Value];

        public Balance? Apply(string key, Balance? document, ProjectedEvent projected) =>
            new(key, (document?.Amount ?? 0) + (projected.Body is Changed changed ? changed.By : 0));
    }

    [Reaction("notes", Start = ReactionStart.Beginning)]
    public sealed class Notes : IReaction
    {
        public bool Concerns(ProjectedEvent projected) => projected.Body is Opened;

        public ValueTask ReactAsync(ReactionContext context, CancellationToken cancellationToken) => ValueTask.CompletedTask;
    }
}
