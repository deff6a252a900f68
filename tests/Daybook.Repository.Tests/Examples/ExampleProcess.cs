using Daybook.Servers;
using Daybook.Servers.BookKeeper;
using Daybook.Servers.Nats;
using Daybook.Servers.Postgres;
using Daybook.Servers.Processes;
using Daybook.Servers.ZooKeeper;

namespace Daybook.Repository.Tests.Examples;

/// <summary>Compiles blocks, and runs them in a child process with new servers of the kinds that they use.</summary>
internal static class ExampleProcess
{
    private static readonly string s_tests = Path.ChangeExtension(typeof(ExampleProcess).Assembly.Location, null);

    internal static async Task<IEnumerable<string>> FailuresAsync(IEnumerable<string> blocks, TimeSpan limit)
    {
        var program = ExampleProgram.Of(blocks);
        if (program.Addresses.Any())
            return program.Addresses.Select(address => $"Not started, since it could connect to a foreign server: {address}");

        await using var postgres = program.Has("Local.Postgres") || program.Has("UsePostgres")
            ? await PostgresServer.StartAsync(new() { Fsync = true }) : null;
        await using var nats = program.Has("Local.Nats") ? await NatsServer.StartAsync() : null;
        await using var bookies = program.Has("Local.ZooKeeper") && program.Has("BookKeeper") ? await BookieCluster.StartAsync(3) : null;
        await using var zooKeeper = program.Has("Local.ZooKeeper") && bookies is null ? await ZooKeeperServer.StartAsync() : null;
        using var ports = new FreePorts();
        var code = $$"""
            {{program.Code}}
            static class Local
            {
                public const string Postgres = "{{postgres?.ConnectionString}}", Nats = "{{nats?.Url}}";
                public const string ZooKeeper = "{{bookies?.ConnectString ?? zooKeeper?.ConnectString}}";
                public const int SiloPort = {{ports.Take()}}, GatewayPort = {{ports.Take()}};
            }
            """;

        using var binaries = new TemporaryFolder();
        var errors = Build(code, program.Has("Orleans"), binaries);
        return errors.Count > 0 ? errors : await RunAsync(binaries["Snippets.dll"], postgres?.ConnectionString, limit);
    }

    /// <summary>Puts the program beside links to the assemblies of these tests.</summary>
    private static List<string> Build(string code, bool hasSilos, TemporaryFolder binaries)
    {
        foreach (var entry in Directory.EnumerateFileSystemEntries(AppContext.BaseDirectory))
            File.CreateSymbolicLink(binaries[Path.GetFileName(entry)], entry);
        using var file = File.Create(binaries["Snippets.dll"]);
        var compilation = PageCode.Compile(code, hasSilos ? Generators.All.Concat(Generators.OfOrleans()) : Generators.All);
        return [.. PageCode.Errors(compilation.Emit(file).Diagnostics)];
    }

    private static async Task<IEnumerable<string>> RunAsync(string program, string? postgres, TimeSpan limit)
    {
        using var folder = new TemporaryFolder();
        await using var process = ServerProcess.Start("env",
        [
            "ASPNETCORE_URLS=http://127.0.0.1:0", "Daybook__Replicas__Address=127.0.0.1", $"ConnectionStrings__daybook={postgres}",
            "dotnet", "exec", "--runtimeconfig", $"{s_tests}.runtimeconfig.json", "--depsfile", $"{s_tests}.deps.json", program,
        ], folder.Path);
        try
        {
            var code = await process.WaitForExitAsync().WaitAsync(limit);
            return code == 0 ? [] : [$"It ended with {code}:\n{process.OutputTail}"];
        }
        catch (TimeoutException)
        {
            return [$"It did not end:\n{process.OutputTail}"];
        }
    }
}
