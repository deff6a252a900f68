using System.Globalization;
using System.Text.Json;
using Daybook.Benchmarks;
using Daybook.Benchmarks.Measuring;
using Daybook.Servers.Network;
using Daybook.Servers.Postgres;
using Daybook.Servers.Processes;
using Npgsql;

namespace Daybook.Peers.Http;

/// <summary>The counters of a server and its database at one moment.</summary>
/// <param name="Own">What the server says.</param>
/// <param name="Cpu">The CPU time of the server.</param>
/// <param name="DatabaseCpu">That of all processes of PostgreSQL.</param>
/// <param name="Commits">The transactions that have written; NaN without a database.</param>
internal sealed record ServerReading(ServerFigures Own, TimeSpan Cpu, TimeSpan DatabaseCpu, double Commits);

/// <summary>A <see cref="TransferServer"/>, with a PostgreSQL of its own if it needs one.</summary>
internal sealed class RunningServer : IAsyncDisposable
{
    private PostgresServer? _database;
    private FaultProxy? _proxy;
    private ServerProcess? _process;

    public string Url { get; private set; } = "";

    public async Task StartAsync(string system, BenchmarkArguments arguments, string folder)
    {
        var store = HttpSystem.HasDatabase(system) ? await StartDatabaseAsync(arguments.Delay) : folder;
        var settings = new ServerSettings(
            system, store, arguments.Accounts + ListCheck.Accounts, arguments.Groups, arguments.Partitions, arguments.Allocations);
        _process = ServerProcess.Start("env",
        [
            "DOTNET_gcServer=1", // the default of an ASP.NET Core application
            "dotnet", "exec", typeof(TransferServer).Assembly.Location, TransferServer.Verb, JsonSerializer.Serialize(settings),
        ]);
        Url = await _process.ReadLineAsync("http://") + TransferServer.Route;
    }

    public async Task<ServerReading> ReadAsync(bool roundBegins = false)
    {
        await _process!.WriteLineAsync(roundBegins ? TransferServer.RoundBegins : "");
        string line;
        while (!(line = await _process.ReadLineAsync()).StartsWith('{'))
            Console.Error.WriteLine(line);
        var (own, cpu) = (JsonSerializer.Deserialize<ServerFigures>(line)!, ProcessMeter.CpuOf([_process.Id]));
        if (_database is null)
            return new ServerReading(own, cpu, default, double.NaN);
        var databaseCpu = ProcessMeter.CpuWithChildrenOf(_database.Id);
        var commits = await _database.QueryAsync("select pg_snapshot_xmax(pg_current_snapshot())");
        return new ServerReading(own, cpu, databaseCpu, double.Parse(commits, CultureInfo.InvariantCulture));
    }

    /// <summary>Waits up to ten seconds for its background work to end, which would slow the next system.</summary>
    public async Task IdleAsync()
    {
        var step = TimeSpan.FromMilliseconds(250);
        for (var i = 0; i < 40; i++)
        {
            var before = Cpu();
            await Task.Delay(step);
            if (Cpu() - before < step / 10)
                return;
        }

        TimeSpan Cpu() => ProcessMeter.CpuOf([_process!.Id]) + (_database is null ? default : ProcessMeter.CpuWithChildrenOf(_database.Id));
    }

    public async ValueTask DisposeAsync()
    {
        foreach (var part in new IAsyncDisposable?[] { _process, _proxy, _database }.OfType<IAsyncDisposable>())
            await part.DisposeAsync();
    }

    private async Task<string> StartDatabaseAsync(TimeSpan delay)
    {
        _database = await PostgresSystem.StartServerAsync();
        if (delay == TimeSpan.Zero)
            return _database.ConnectionString;
        _proxy = FaultProxy.Start(_database.Port);
        _proxy.Delay = delay;
        return new NpgsqlConnectionStringBuilder(_database.ConnectionString) { Port = _proxy.Port }.ConnectionString;
    }
}
