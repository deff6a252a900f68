using System.Runtime.InteropServices;
using Daybook.Servers.Debian;
using Daybook.Servers.ObjectStores;
using Daybook.Servers.Processes;

namespace Daybook.Servers.Windows;

/// <summary>
/// Debian's Wine with a private prefix, and with the .NET SDK for Windows on its PATH. It runs one command at a time, in a network with
/// only loopback. Whatever a command starts ends with it. Needs root.
/// </summary>
public sealed class Wine : IAsyncDisposable
{
    private const string Sdk = "10.0.100";

    // The server saves the registry when it stops.
    private const string Script = "ip link set lo up && wine \"$@\"; code=$?; wineserver -k; wineserver -w; exit $code";

    private static readonly string[] s_namespaces = ["--net", "--pid", "--mount-proc", "--kill-child"];

    private readonly TemporaryFolder _home = new();
    private readonly string[] _environment;

    private Wine(string dotnet, string startupHook) => _environment =
    [
        $"PATH={Environment.GetEnvironmentVariable("PATH")}", $"HOME={_home.Path}", $"TMPDIR={_home.Path}", "LC_ALL=C.UTF-8",
        $"WINEPREFIX={_home["prefix"]}", $"WINEPATH={PathOf(dotnet)}", "WINEDEBUG=-all",
        $"DOTNET_ROOT={PathOf(dotnet)}", $"DOTNET_STARTUP_HOOKS={PathOf(startupHook)}", "DOTNET_EnableWriteXorExecute=0",
        "DOTNET_NOLOGO=1", "DOTNET_CLI_TELEMETRY_OPTOUT=1", "DOTNET_GENERATE_ASPNET_CERTIFICATE=false", "DOTNET_TieredPGO=0",
    ];

    /// <summary>Installs what is missing, and creates the prefix.</summary>
    /// <param name="startupHook">An assembly that every .NET process runs first.</param>
    /// <exception cref="MissingToolException">Wine cannot run here.</exception>
    public static async Task<Wine> StartAsync(string startupHook)
    {
        await RequireAsync();
        var wine = new Wine(Path.Combine(await InstalledPackage.ForWindowsAsync("dotnet", Sdk), "dotnet"), startupHook);
        try
        {
            // The first command creates the prefix. With mscoree, it would offer to download Mono.
            (await wine.RunWithoutAsync("mscoree,mshtml", wine._home.Path, ["winecfg", "-v", "win10"])).Succeeded();
            return wine;
        }
        catch
        {
            await wine.DisposeAsync();
            throw;
        }
    }

    /// <summary>A full path of this machine, as Windows programs see it.</summary>
    public static string PathOf(string path) => $"Z:{path.Replace('/', '\\')}";

    /// <summary>Runs a command line of <c>cmd.exe</c> to its end.</summary>
    /// <param name="folder">Where it runs.</param>
    /// <param name="words">The program, its arguments and any redirections.</param>
    public Task<ToolRun> RunAsync(string folder, params string[] words) => RunWithoutAsync("mshtml", folder, ["cmd", "/c", .. words]);

    /// <summary>Deletes the prefix.</summary>
    public ValueTask DisposeAsync()
    {
        _home.Dispose();
        return default;
    }

    private static async Task RequireAsync()
    {
        if (RuntimeInformation.OSArchitecture != Architecture.X64)
            throw MissingToolException.Create("Wine runs .NET for Windows only on an x64 machine.");
        if (await Tool.RunAsync("unshare", [.. s_namespaces, "true"]) is { ExitCode: not 0 } refused)
            throw MissingToolException.Create($"This process may not create the namespaces for Wine: {refused.Error.Trim()}");
        await DebianTool.RequireAsync("ip", "iproute2");
        await DebianTool.RequireAsync("/usr/lib/wine/wine64", "wine64");
        await DebianTool.RequireAsync("wine", "wine");
    }

    private Task<ToolRun> RunWithoutAsync(string libraries, string folder, string[] command) => Tool.RunAsync("env",
    [
        "--ignore-environment", $"--chdir={folder}", .. _environment, $"WINEDLLOVERRIDES={libraries},winedbg.exe,winemenubuilder.exe=",
        "unshare", .. s_namespaces, "sh", "-c", Script, "sh", .. command,
    ]);
}
