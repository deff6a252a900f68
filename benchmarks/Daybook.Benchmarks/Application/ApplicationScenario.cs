using System.Text.Json;
using Daybook.Benchmarks.Scenarios;
using Daybook.Servers.Postgres;
using Daybook.Servers.Processes;

namespace Daybook.Benchmarks.Application;

/// <summary>What the child process of <c>application</c> runs.</summary>
/// <param name="Folder">For the backup, and for the book unless it is in PostgreSQL.</param>
/// <param name="Postgres">The connection string; null for a book in the folder.</param>
/// <param name="Arguments">The command line.</param>
internal sealed record ApplicationSetup(string Folder, string? Postgres, BenchmarkArguments Arguments)
{
    public long Orders => Math.Max(1, (Arguments.Events ?? 2_000_000) / 2);

    /// <summary>A wait that takes longer has hung.</summary>
    public TimeSpan Patience => TimeSpan.FromMinutes(25 * Math.Max(0.2, Orders / 1e6));
}

/// <summary>A whole application in a child process with a hard heap limit. It fails if a result is wrong, or if the live heap exceeds
/// the book's budget by more than 64 MiB.</summary>
internal sealed class ApplicationScenario : IScenario
{
    private const int DefaultHeapLimit = 384;

    public Task RunAsync(BenchmarkArguments arguments, string folder) => MeasureAsync(arguments, folder,
        line => (arguments.Json && !line.StartsWith('{') ? Console.Error : Console.Out).WriteLine(line));

    /// <exception cref="InvalidOperationException">A check has failed, or the process has crashed or hung.</exception>
    public static async Task MeasureAsync(BenchmarkArguments arguments, string folder, Action<string> print)
    {
        await using var server = arguments.Store == "postgres"
            ? await PostgresServer.StartAsync(new PostgresServerOptions { Fsync = true })
            : null;
        var setup = new ApplicationSetup(folder, server?.ConnectionString, arguments);
        await using var child = ServerProcess.Start("env",
        [
            $"DOTNET_GCHeapHardLimit={(long)(arguments.HeapLimit ?? DefaultHeapLimit) << 20:X}", "dotnet", "exec",
            Path.Combine(AppContext.BaseDirectory, "Daybook.Benchmarks.dll"), ApplicationProgram.Verb, JsonSerializer.Serialize(setup),
        ]);
        using var hung = new CancellationTokenSource(2 * setup.Patience);
        try
        {
            while (await child.NextLineAsync().AsTask().WaitAsync(hung.Token) is { } line)
            {
                hung.CancelAfter(2 * setup.Patience);
                print(line);
            }
            if (await child.WaitForExitAsync(hung.Token) is not 0 and var code)
                throw new InvalidOperationException($"The application ended with exit code {code}:\n{child.OutputTail}");
        }
        catch (OperationCanceledException)
        {
            throw new InvalidOperationException($"The application printed nothing for {2 * setup.Patience}:\n{child.OutputTail}");
        }
    }
}
