using System.Collections.Concurrent;
using Daybook.Orleans.Silo;
using Daybook.Servers.Network;
using Daybook.Servers.Postgres;
using Daybook.Servers.Processes;

namespace Daybook.Orleans.Tests.Postgres;

/// <summary>A <see cref="StormReplica"/> that is started again whenever it ends, as an orchestrator would do.</summary>
internal sealed class SupervisedReplica : IAsyncDisposable
{
    private readonly FreePorts _ports = new();
    private readonly CancellationTokenSource _stop = new();
    private readonly ConcurrentQueue<ServerProcess> _processes = new();
    private readonly string[] _arguments;
    private readonly Task _supervising;

    public SupervisedReplica(PostgresServer postgres, string database, bool spreads, PlacementRule rule)
    {
        (Port, Database) = (_ports.Take(), FaultProxy.Start(postgres.Port));
        var connection = postgres.ConnectionStringTo(database)
            .Replace($"Port={postgres.Port}", $"Port={Database.Port}", StringComparison.Ordinal);
        var program = Path.Combine(AppContext.BaseDirectory, "Daybook.Orleans.Silo.dll");
        var listening = _ports.Take();
        Peers = FaultProxy.Start(listening);
        _arguments = [program, StormReplica.Mode, connection, $"{spreads}", $"{rule}", $"{Port}", $"{Peers.Port}", $"{listening}"];
        _supervising = SuperviseAsync();
    }

    /// <summary>Where it takes requests.</summary>
    public int Port { get; }

    /// <summary>Its way to PostgreSQL.</summary>
    public FaultProxy Database { get; }

    /// <summary>The way of the other replicas to it.</summary>
    public FaultProxy Peers { get; }

    /// <summary>Its latest process.</summary>
    public ServerProcess Process => _processes.Last();

    /// <summary>The last lines of each of its processes.</summary>
    public string Log => string.Join("\n--- started again\n", _processes.Select(process => process.OutputTail));

    /// <summary>Waits until its first process serves.</summary>
    public Task StartedAsync() => _processes.First().ReadLineAsync("serving").WaitAsync(Wait.Limit);

    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync();
        await _supervising.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ContinueOnCapturedContext);
        foreach (var process in _processes)
            await process.DisposeAsync();
        await Database.DisposeAsync();
        await Peers.DisposeAsync();
        _ports.Dispose();
        _stop.Dispose();
    }

    private async Task SuperviseAsync()
    {
        while (!_stop.IsCancellationRequested)
        {
            _processes.Enqueue(ServerProcess.Start("dotnet", _arguments));
            await Process.WaitForExitAsync(_stop.Token);
        }
    }
}
