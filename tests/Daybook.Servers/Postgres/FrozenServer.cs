using System.Runtime.InteropServices;
using Daybook.Servers.Processes;

namespace Daybook.Servers.Postgres;

/// <summary>Stops all processes of a server with SIGSTOP until it is disposed. Connections stay open, and nothing responds.</summary>
public sealed class FrozenServer : IDisposable
{
    private const int Continue = 18;
    private const int Stop = 19;

    private readonly int[] _processes;

    private FrozenServer(int[] processes) => _processes = processes;

    /// <summary>Returns when no process of the server runs.</summary>
    public static async Task<FrozenServer> FreezeAsync(PostgresServer server)
    {
        await StopAsync(server.Id); // first, so that it starts no more children
        var children = ProcessTree.ChildrenOf(server.Id);
        foreach (var child in children)
            await StopAsync(child);
        return new FrozenServer([.. children, server.Id]);
    }

    /// <inheritdoc/>
    public void Dispose()
    {
        foreach (var process in _processes)
            _ = kill(process, Continue);
    }

    private static Task StopAsync(int process)
    {
        _ = kill(process, Stop); // fails only for one that has ended
        return Wait.UntilAsync(() => IsStill(process), $"process {process} had stopped");
    }

    private static bool IsStill(int process)
    {
        try
        {
            return File.ReadAllText($"/proc/{process}/stat") is var stat && stat[stat.LastIndexOf(')') + 2] is 'T' or 'Z' or 'X';
        }
        catch (IOException)
        {
            return true;
        }
    }

    [DllImport("libc")]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static extern int kill(int pid, int signal);
}
