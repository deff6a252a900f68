using Daybook.Files;
using Daybook.Scheduling;

namespace Daybook.Bookie.Local;

/// <summary>ZooKeeper, bookies and PostgreSQL for development: processes on the loopback address, with their data in a temporary folder.
/// <c>daybook servers</c> and the Bank's <c>cluster</c> command use them.</summary>
/// <param name="prefix">The beginning of the folder's name.</param>
internal sealed class LocalServers(string prefix) : IAsyncDisposable
{
    private const int Bookies = 3;

    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory(prefix);
    private readonly List<ChildProcess> _processes = [];
    private ChildProcess? _postgres;

    /// <summary>The folder of all data; it is deleted at the end.</summary>
    public string Folder => _folder.FullName;

    /// <summary>Starts PostgreSQL, and waits until it accepts connections.</summary>
    /// <returns>The connection string.</returns>
    /// <exception cref="IOException">It ended instead; the message has its last line.</exception>
    public async Task<string> StartPostgresAsync(string programs, int port, bool fsync, CancellationToken cancellationToken)
    {
        var (ready, onLine) = Expect("ready to accept connections");
        _processes.Add(_postgres = await PostgresProgram.StartAsync(programs, Folder, port, fsync, onLine));
        await _postgres.UntilAsync(ready, cancellationToken);
        return $"Host=127.0.0.1;Port={port};Username=postgres";
    }

    /// <summary>Starts ZooKeeper and three bookies, and waits until they serve.</summary>
    /// <returns>ZooKeeper's address.</returns>
    /// <exception cref="IOException">One of them ended instead; the message has its last line.</exception>
    public async Task<string> StartBookKeeperAsync(int port, CancellationToken cancellationToken)
    {
        var zooKeeper = $"127.0.0.1:{port}";
        var java = await ZooKeeperProgram.ConfigureAsync(Folder, port);
        _processes.Add(await ChildProcess.StartAsync(ZooKeeperProgram.Java, java));
        for (var bookie = 1; bookie <= Bookies; bookie++)
        {
            var (ready, onLine) = Expect(" serves");
            var data = Path.Combine(Folder, $"bookie-{bookie}");
            string[] args = ["--zk", zooKeeper, "--format", "--data", data, "--port", $"{FreePort.Find()}"];
            _processes.Add(await BuiltProgram.StartAsync("Daybook.Bookie", args, onLine));
            await UntilAsync(ready, cancellationToken);
        }
        return zooKeeper;
    }

    /// <summary>Waits for a condition while all servers run.</summary>
    /// <exception cref="IOException">A server has ended; the message has its last line.</exception>
    public Task UntilAsync(Task condition, CancellationToken cancellationToken) =>
        Task.WhenAny(_processes.Select(process => process.UntilAsync(condition, cancellationToken))).Unwrap();

    /// <summary>Kills every process and deletes the data.</summary>
    public async ValueTask DisposeAsync()
    {
        if (_postgres is not null)
            await _postgres.EndAsync(ChildSignal.Quit); // ends its own processes first, which still write
        await Task.WhenAll(_processes.Select(process => process.DisposeAsync().AsTask()));
        _folder.DeleteWithRetry();
    }

    private static (Task Seen, Action<string> OnLine) Expect(string ending)
    {
        var seen = new Promise<bool>(Scheduler.ThreadPool);
        return (seen.Task, OnLine);

        void OnLine(string line)
        {
            if (line.EndsWith(ending, StringComparison.Ordinal))
                seen.TrySetResult(true);
        }
    }
}
