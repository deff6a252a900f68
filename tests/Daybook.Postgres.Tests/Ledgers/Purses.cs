using System.Collections.Concurrent;
using Daybook.Servers;

namespace Daybook.Postgres.Tests.Ledgers;

/// <summary>A book in PostgreSQL whose clients pay between a few purses, and retry each payment until it is accepted.</summary>
internal sealed class Purses : IAsyncDisposable
{
    private const int Count = 6;

    private readonly Book _book;
    private readonly int[] _expected = new int[Count];
    private readonly ConcurrentQueue<string> _doubts = [];
    private Task _paying = Task.CompletedTask;
    private int _paid;
    private int _failures;
    private volatile bool _isStopping;

    private Purses(Book book) => _book = book;

    internal static async Task<Purses> StartAsync(PostgresOptions options)
    {
        var purses = new Purses(await new DaybookBuilder().UsePostgres(options).AddHandlers(typeof(PurseHandlers))
            .Configure(o => o.Partitions = 4).OpenAsync());
        purses._paying = Task.WhenAll(Enumerable.Range(0, 8).Select(purses.PayAsync));
        await purses.ProgressAsync();
        return purses;
    }

    /// <summary>Waits until more payments were accepted than can have been in flight.</summary>
    internal async Task ProgressAsync()
    {
        var goal = Volatile.Read(ref _paid) + 30;
        await Wait.UntilAsync(() => Volatile.Read(ref _paid) >= goal || _paying.IsCompleted, "payments were accepted");
        if (_paying.IsCompleted)
            await _paying; // throws what has ended the clients
    }

    /// <summary>Waits until a payment is in doubt for a cause.</summary>
    internal Task UntilToldAsync(string cause) =>
        Wait.UntilAsync(() => _doubts.Any(told => told.Contains(cause, StringComparison.Ordinal)), $"a client was told '{cause}'");

    /// <summary>Waits until an attempt has failed or is in doubt, whether it waited for a commit or for a takeover.</summary>
    internal Task UntilFailedAsync()
    {
        var before = Volatile.Read(ref _failures);
        return Wait.UntilAsync(() => Volatile.Read(ref _failures) > before, "an attempt failed");
    }

    /// <summary>Stops the clients, and checks that each payment took effect once, in both purses.</summary>
    internal async Task AssertExactAsync()
    {
        _isStopping = true;
        await _paying.WaitAsync(Wait.Limit);
        var balances = new int[Count];
        for (var i = 0; i < Count; i++)
        {
            var purse = i;
            await RetryAsync(async () =>
            {
                balances[purse] = (await _book.ReadAsync<Purse>($"p{purse}")).State?.Balance ?? 0;
                return true;
            });
        }
        Assert.Equal(_expected, balances);
    }

    public async ValueTask DisposeAsync()
    {
        _isStopping = true;
        await _book.DisposeAsync();
    }

    private static Task RetryAsync(Func<Task<bool>> attempt) => Wait.UntilAsync(
        async () =>
        {
            try
            {
                return await attempt();
            }
            catch (DaybookException e) when (e.IsTransient)
            {
                return false;
            }
        },
        "a request succeeded");

    private async Task PayAsync(int client)
    {
        var random = new Random(client);
        while (!_isStopping)
        {
            var (from, amount, id) = (random.Next(Count), random.Next(1, 1000), new CommandId(Guid.NewGuid()));
            var to = (from + random.Next(1, Count)) % Count;
            await RetryAsync(() => TryPayAsync(new Pay($"p{from}", $"p{to}", amount), id));
            Interlocked.Add(ref _expected[from], -amount);
            Interlocked.Add(ref _expected[to], amount);
            Interlocked.Increment(ref _paid);
        }
    }

    private async Task<bool> TryPayAsync(Pay payment, CommandId id)
    {
        Outcome? outcome = null;
        try
        {
            outcome = await _book.SendAsync(payment, id);
            if (outcome is Outcome.InDoubt doubt)
                _doubts.Enqueue(doubt.Cause);
            return outcome is Outcome.Accepted;
        }
        finally
        {
            if (outcome is not Outcome.Accepted)
                Interlocked.Increment(ref _failures);
        }
    }

    [EventType("purse.changed.v1")]
    internal sealed record Changed(int Amount);

    [Aggregate("purse")]
    internal sealed record Purse(int Balance)
    {
        public static Purse Create(Changed e) => new(e.Amount);

        public Purse Apply(Changed e) => new(Balance + e.Amount);
    }

    internal sealed record Pay(string From, string To, int Amount);

    internal static class PurseHandlers
    {
        public static Decision Handle(Pay c, Purse? from, Purse? to) =>
            Decision.On(c.From).Emit(new Changed(-c.Amount)).On(c.To).Emit(new Changed(c.Amount));
    }
}
