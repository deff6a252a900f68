using System.Net.Sockets;
using Daybook.Servers.Processes;

namespace Daybook.Servers.Postgres;

/// <summary>
/// A real PostgreSQL server in separate processes, on a free loopback port, with its data in a temporary folder. Who connects from this
/// machine is trusted; the superuser is <c>postgres</c>.
/// </summary>
public sealed class PostgresServer : IAsyncDisposable
{
    private readonly TemporaryFolder _folder = new();
    private readonly FreePorts _ports = new();
    private readonly PostgresServerOptions _options;
    private string _postgres = "";
    private ServerProcess? _process;

    private PostgresServer(PostgresServerOptions options)
    {
        _options = options;
        Port = _ports.Take();
    }

    /// <summary>The port, on 127.0.0.1.</summary>
    public int Port { get; }

    /// <summary>What clients connect with, as the superuser to the database <c>postgres</c>.</summary>
    public string ConnectionString => ConnectionStringTo("postgres");

    /// <summary>The last lines of the server's log.</summary>
    public string Log => _process?.OutputTail ?? "";

    /// <summary>Whether the server runs.</summary>
    public bool IsRunning => _process is { HasExited: false };

    /// <summary>The process id of the postmaster; fails when it does not run.</summary>
    public int Id => Running().Id;

    private string[] ClientArguments => ["-h", "127.0.0.1", "-p", $"{Port}", "-U", "postgres"];

    /// <summary>Makes sure that PostgreSQL is on this machine.</summary>
    /// <exception cref="Debian.MissingToolException">It is not, and cannot be installed.</exception>
    public static Task RequireAsync() => PostgresBinaries.RequireAsync("initdb");

    /// <summary>Makes a new cluster, starts the server on it and waits until it takes connections.</summary>
    /// <exception cref="Debian.MissingToolException">PostgreSQL is not on this machine and cannot be installed.</exception>
    public static Task<PostgresServer> StartAsync(PostgresServerOptions? options = null) =>
        StartAsync(options ?? new(), EmptyCluster.CreateAsync);

    /// <summary>Runs a statement as the superuser, in the database <c>postgres</c>.</summary>
    /// <returns>The rows, one a line, with <c>|</c> between columns.</returns>
    public async Task<string> QueryAsync(string sql) =>
        (await RunAsync(await PostgresBinaries.RequireAsync("psql", _options.Version), ["-XAtq", .. ClientArguments, "-c", sql])).Trim();

    /// <summary>Runs a client program, such as <c>pg_dump</c>, as the superuser.</summary>
    /// <returns>Its output.</returns>
    public async Task<string> RunClientAsync(string program, params string[] arguments) =>
        await RunAsync(await PostgresBinaries.RequireAsync(program, _options.Version), [.. ClientArguments, .. arguments]);

    /// <summary>Shuts the server down in order, as a planned switchover does. Its standbys receive all of its WAL.</summary>
    public async Task StopAsync()
    {
        await Unprivileged.RunAsync(
            await PostgresBinaries.RequireAsync("pg_ctl", _options.Version), ["stop", "-D", _folder["data"], "-m", "fast", "-W"]);
        await Running().WaitForExitAsync().WaitAsync(Wait.Limit);
    }

    /// <summary>What clients connect with, to one database of the server.</summary>
    /// <param name="database">The database.</param>
    /// <param name="user">The user; the superuser by default.</param>
    public string ConnectionStringTo(string database, string user = "postgres") =>
        $"Host=127.0.0.1;Port={Port};Database={database};Username={user}";

    /// <summary>Kills the server and every process of it with SIGKILL.</summary>
    public async Task KillAsync()
    {
        if (_process is not { } process)
            return;
        // The children die first, or they would shut down in good order, and the wait for the end of their output would depend on that.
        if (!process.HasExited)
            await process.PauseAsync();
        var children = ProcessTree.KillAsync(ProcessTree.ChildrenOf(process.Id));
        await Task.WhenAll(process.DisposeAsync().AsTask(), children).WaitAsync(Wait.Limit);
        _process = null;
    }

    /// <summary>Starts the server on its port and data, killing it first if it runs, and waits until it takes connections.</summary>
    public async Task RestartAsync()
    {
        await KillAsync();
        var (program, args) = Unprivileged.Command(_postgres, [.. _options.Arguments(Port, _folder["data"])]);
        _process = ServerProcess.Start(program, args);
        try
        {
            await Wait.UntilAsync(async () => !IsRunning || await ServesAsync(), "the PostgreSQL server took connections");
        }
        catch (TimeoutException late)
        {
            throw new InvalidOperationException($"{late.Message} Its log ends:\n{Log}", late);
        }
        if (!IsRunning)
            throw new InvalidOperationException($"The PostgreSQL server ended before it took connections. Its log ends:\n{Log}");
    }

    /// <inheritdoc/>
    public async ValueTask DisposeAsync()
    {
        await KillAsync();
        _ports.Dispose();
        _folder.Dispose();
    }

    /// <summary>Starts a standby of this server.</summary>
    internal Task<PostgresServer> StartCopyAsync() => StartAsync(_options, async (version, data) =>
        await Unprivileged.RunAsync(await PostgresBinaries.RequireAsync("pg_basebackup", version),
            ["-D", data, .. ClientArguments, "--write-recovery-conf", "--checkpoint=fast", "--no-sync"]));

    /// <summary>Creates the data folder, and starts a server on it.</summary>
    private static async Task<PostgresServer> StartAsync(PostgresServerOptions options, Func<int, string, Task> create)
    {
        var server = new PostgresServer(options);
        try
        {
            server._postgres = await PostgresBinaries.RequireAsync("postgres", options.Version);
            await Unprivileged.GiveAsync(server._folder.Path);
            await create(options.Version, server._folder["data"]);
            await server.RestartAsync();
            return server;
        }
        catch
        {
            await server.DisposeAsync();
            throw;
        }
    }

    internal static async Task<string> RunAsync(string program, IReadOnlyList<string> args)
    {
        using var limit = new CancellationTokenSource(Wait.Limit);
        try
        {
            return (await Tool.RunAsync(program, args, limit.Token)).Succeeded();
        }
        catch (OperationCanceledException)
        {
            throw new TimeoutException($"'{program} {string.Join(' ', args)}' did not end within {Wait.Limit}.");
        }
    }

    // A postmaster answers an SSL request with one byte once it takes connections at all; while it recovers it answers too, so what
    // is asked is a whole start-up message: 'R' means that it lets the user in, 'E' that it does not yet.
    private async Task<bool> ServesAsync()
    {
        try
        {
            using var client = new TcpClient();
            await client.ConnectAsync("127.0.0.1", Port);
            var stream = client.GetStream();
            await stream.WriteAsync(StartupMessage());
            var kind = new byte[1];
            return await stream.ReadAsync(kind).AsTask().WaitAsync(Wait.Limit) == 1 && kind[0] == (byte)'R';
        }
        catch (Exception error) when (error is SocketException or IOException)
        {
            return false;
        }
    }

    // https://www.postgresql.org/docs/15/protocol-message-formats.html, StartupMessage: length, version 3.0, names and values,
    // each ended by 0.
    private static byte[] StartupMessage()
    {
        byte[] body = [0, 3, 0, 0, .. "user\0postgres\0database\0postgres\0\0"u8];
        return [0, 0, 0, (byte)(body.Length + 4), .. body];
    }

    private ServerProcess Running() => _process ?? throw new InvalidOperationException("The PostgreSQL server does not run.");
}
