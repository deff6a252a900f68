using Daybook.Benchmarks.Scenarios;

namespace Daybook.Benchmarks.Simulation;

/// <summary>The accounts of a simulated scenario. It keeps the balances that they must have, to check the book against them.</summary>
internal sealed class SimulatedBank(TimedCluster cluster, BenchmarkArguments arguments)
{
    private const int RequestsTogether = 5_000;

    private readonly TransferMix _mix = new(arguments);
    private readonly string? _collector = TransferMix.CollectorOf(arguments);
    private readonly Random _random = cluster.Scheduler.NewRandom();
    private readonly Dictionary<string, long> _balances =
        BenchmarkBook.AccountNames(arguments.Accounts, arguments.Groups).ToDictionary(name => name, _ => BenchmarkBook.OpeningBalance);

    /// <summary>A random id, as an idempotency key gives.</summary>
    public static CommandId NewId(Random random)
    {
        Span<byte> bytes = stackalloc byte[16];
        random.NextBytes(bytes);
        bytes[6] = 0x40; // version 4
        return new CommandId(new Guid(bytes, bigEndian: true));
    }

    public Task OpenAccountsAsync() => ForEachAccountAsync(name => SendAsync(new OpenAccount(name, BenchmarkBook.OpeningBalance)));

    /// <summary>Makes the next transfer.</summary>
    /// <returns>Its latency.</returns>
    public async Task<TimeSpan> TransferAsync()
    {
        var ((from, to), start) = (_mix.Next(), cluster.Time.GetTimestamp());
        await (_collector is null ? SendAsync(new Transfer(from, to, 1)) : SendAsync(new Payment(from, to, _collector, 1, 1)));
        Move(from, to);
        if (_collector is not null)
            Move(from, _collector);
        return cluster.Time.GetElapsedTime(start);
    }

    /// <summary>The next transfer, as a call that can be repeated with the same id until it is accepted.</summary>
    public Func<BookClient, Task<Outcome>> NextTransfer()
    {
        var ((from, to), id) = (_mix.Next(), NewId());
        return async client =>
        {
            var outcome = await (_collector is null
                ? client.SendAsync(new Transfer(from, to, 1), id, null, CancellationToken.None)
                : client.SendAsync(new Payment(from, to, _collector, 1, 1), id, null, CancellationToken.None));
            if (outcome is not Outcome.Accepted)
                return outcome;
            Move(from, to);
            if (_collector is not null)
                Move(from, _collector);
            return outcome;
        };
    }

    /// <summary>Throws unless money is conserved, and each transfer took effect once. No transfer may be in flight.</summary>
    public Task AuditAsync() => ForEachAccountAsync(async name =>
    {
        var found = (await cluster.Client.ReadAsync<Account>(name, null, CancellationToken.None)).State?.Balance;
        if (found != _balances[name])
            throw new InvalidOperationException($"The balance of {name} is {found}, but its transfers add up to {_balances[name]}.");
    });

    private void Move(string from, string to)
    {
        _balances[from]--;
        _balances[to]++;
    }

    private async Task ForEachAccountAsync(Func<string, Task> request)
    {
        foreach (var names in _balances.Keys.Chunk(RequestsTogether))
            await Task.WhenAll(names.Select(request));
    }

    private async Task SendAsync<TCommand>(TCommand command)
        where TCommand : notnull => BenchmarkBook.Accepted(await cluster.Client.SendAsync(command, NewId(), null, CancellationToken.None));

    private CommandId NewId() => NewId(_random);
}
