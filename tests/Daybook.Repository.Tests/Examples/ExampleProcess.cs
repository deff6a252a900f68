using Daybook.Servers;
using Daybook.Servers.Processes;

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

        using var folder = new TemporaryFolder();
        await using var servers = new ExampleServers();
        await servers.StartAsync(program, folder);
        if (program.Has("plugins/stock/"))
            ExamplePlugin.Publish(folder);

        using var binaries = new TemporaryFolder();
        var errors = Build($"{program.Code}\n{servers.LocalClass()}", program.Has("Orleans"), binaries);
        return errors.Count > 0 ? errors : await RunAsync(binaries["Snippets.dll"], servers, folder, limit);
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

    private static async Task<IEnumerable<string>> RunAsync(string program, ExampleServers servers, TemporaryFolder folder, TimeSpan limit)
    {
        await using var process = ServerProcess.Start("env",
        [
            .. ExampleBuckets.WithoutCloudSettings, .. servers.Variables,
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
