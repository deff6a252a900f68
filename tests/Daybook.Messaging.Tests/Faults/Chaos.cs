using Daybook.Servers.Network;

namespace Daybook.Messaging.Tests.Faults;

/// <summary>A seeded source of faults, and a proxy that delays and cuts connections. Threads decide which request meets a fault.</summary>
internal sealed class Chaos : IAsyncDisposable
{
    private readonly Random _random;
    private readonly FaultProxy _proxy;

    internal Chaos(int seed, int serverPort)
    {
        _random = new Random(seed);
        _proxy = FaultProxy.Start(serverPort);
        _proxy.BeforeServer = DisturbAsync;
        _proxy.BeforeClients = DisturbAsync;
    }

    /// <summary>Where clients connect.</summary>
    internal int Port => _proxy.Port;

    /// <summary>One of the values, once in so many calls; otherwise null.</summary>
    internal T? OnceIn<T>(int calls, params T[] values)
        where T : struct => Next(calls) == 0 ? values[Next(values.Length)] : null;

    internal int Next(int count)
    {
        lock (_random)
            return _random.Next(count);
    }

    public ValueTask DisposeAsync() => _proxy.DisposeAsync();

    private async Task DisturbAsync(ReadOnlyMemory<byte> bytes)
    {
        var dice = Next(400);
        if (dice < 4)
            _proxy.CutAll();
        else if (dice < 40)
            await Task.Delay(dice == 4 ? RandomFaultTests.Timeout * 1.2 : TimeSpan.FromMilliseconds(dice));
    }
}
