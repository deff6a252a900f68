using System.CommandLine;
using Daybook.Bookie.Local;

namespace Daybook.Cli.Servers;

/// <summary><c>daybook servers</c>: runs the servers that silos need, for development.</summary>
internal static class ServersCommand
{
    public const string Name = "servers";

    /// <summary>How long it may take to stop the servers and delete their data. The parser's default would end the tool after 2 s.
    /// </summary>
    public static TimeSpan StopTimeout => TimeSpan.FromMinutes(1);

    public static Command Create()
    {
        // Not the usual ports: Debian's packages start their own servers there.
        var (zooKeeper, postgres) = (Port("--zookeeper-port", "ZooKeeper", 12181), Port("--postgres-port", "PostgreSQL", 15432));
        var command = new Command(Name,
            "Run ZooKeeper, three bookies and PostgreSQL on this machine, for development. Ctrl+C stops them and deletes their data.")
        {
            zooKeeper, postgres,
        };
        command.SetAction((words, token) => words.GetValue(zooKeeper) == words.GetValue(postgres)
            ? throw new DaybookException(ErrorCode.InvalidArgument, $"{zooKeeper.Name} and {postgres.Name} must differ.")
            : RunAsync(Free(words, zooKeeper), Free(words, postgres), words.InvocationConfiguration.Output, token));
        return command;
    }

    private static async Task RunAsync(int zooKeeperPort, int postgresPort, TextWriter output, CancellationToken cancellationToken)
    {
        if (!OperatingSystem.IsLinux())
            throw new IOException("'servers' needs Linux. Use WSL, or the compose.yaml of the daybook-silo template.");
        if (ZooKeeperProgram.Missing() is { } missing)
            throw new FileNotFoundException($"'servers' needs {missing}");
        var programs = PostgresProgram.Find()
            ?? throw new FileNotFoundException($"'servers' needs {Installed.Missing("PostgreSQL", "postgresql")}");
        await using var servers = new LocalServers("daybook-servers-");
        await output.WriteLineAsync($"Starting the servers in {servers.Folder}").ConfigureAwait(false);
        var postgres = await servers.StartPostgresAsync(programs, postgresPort, fsync: true, cancellationToken).ConfigureAwait(false);
        await output.WriteLineAsync($"PostgreSQL: {postgres}").ConfigureAwait(false);
        var zooKeeper = await servers.StartBookKeeperAsync(zooKeeperPort, cancellationToken).ConfigureAwait(false);
        await output.WriteLineAsync($"ZooKeeper:  {zooKeeper}, with three bookies").ConfigureAwait(false);
        await output.WriteLineAsync("Ready. Ctrl+C stops the servers and deletes their data.").ConfigureAwait(false);
        await output.FlushAsync(cancellationToken).ConfigureAwait(false);
        await servers.UntilAsync(Task.Delay(Timeout.InfiniteTimeSpan, TimeProvider.System, CancellationToken.None), cancellationToken)
            .ConfigureAwait(false);
    }

    /// <summary>The bookies must not register with another ZooKeeper that listens there.</summary>
    private static int Free(ParseResult words, Option<int> option) => words.GetValue(option) switch
    {
        < 1 or > ushort.MaxValue => throw new DaybookException(ErrorCode.InvalidArgument, $"{option.Name} must be from 1 to 65535."),
        var port when FreePort.IsFree(port) => port,
        var port => throw new DaybookException(ErrorCode.AlreadyInUse,
            $"Port {port} is in use or reserved. Stop the program that uses it, or choose another port with {option.Name}."),
    };

    private static Option<int> Port(string name, string server, int port) =>
        new(name) { HelpName = "PORT", Description = $"The port of {server} on 127.0.0.1.", DefaultValueFactory = _ => port };
}
