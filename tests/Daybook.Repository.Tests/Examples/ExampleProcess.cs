using Daybook.Servers;
using Daybook.Servers.Processes;

namespace Daybook.Repository.Tests.Examples;

/// <summary>Compiles a program, and runs it in a child process with new servers of the kinds that it uses.</summary>
/// <param name="manual">The folder with the pages that the program comes from.</param>
/// <param name="assemblies">The version of Daybook that it runs on.</param>
internal sealed class ExampleProcess(string manual, ExampleAssemblies assemblies)
{
    private static readonly string s_tests = Path.ChangeExtension(typeof(ExampleProcess).Assembly.Location, null);

    /// <summary>These classes are compiled with each program, so that they use its version of Daybook.</summary>
    private static string[] Support { get; } = [nameof(ExampleEnding), nameof(ExampleResults)];

    /// <summary>When a page's program counts as hung, in <see cref="UnstarvedTime"/>. Some simulate 1,000 seeds, so the time on a clock
    /// depends on how many other tests share the processors.</summary>
    internal static TimeSpan Limit => 3 * Wait.Limit;

    /// <summary>Whether the program sets the edition, as those in the manual of 0.6.0 do.</summary>
    internal bool UsesEdition { get; init; }

    internal static async Task<IEnumerable<string>> FailuresAsync(IEnumerable<string> blocks, TimeSpan limit) =>
        (await new ExampleProcess(Repository.Root, ExampleAssemblies.Today).RunAsync(ExampleProgram.Of(blocks), limit)).Failures;

    internal async Task<Run> RunAsync(ExampleProgram program, TimeSpan limit)
    {
        if (program.Addresses.Any())
            return new([.. program.Addresses.Select(address => $"Not started, since it could connect to a foreign server: {address}")], []);

        using var folder = new TemporaryFolder();
        await using var servers = new ExampleServers();
        await servers.StartAsync(program, folder);
        if (program.Has("plugins/stock/"))
            ExamplePlugin.Publish(folder, manual, assemblies);

        using var binaries = new TemporaryFolder();
        var errors = Build($"{program.Code}\n{servers.LocalClass()}", program.Has("Orleans"), binaries);
        return errors.Count > 0 ? new(errors, []) : await RunAsync(binaries["Snippets.dll"], servers, folder, limit);
    }

    private List<string> Build(string code, bool hasSilos, TemporaryFolder binaries)
    {
        assemblies.LinkInto(binaries);
        File.Copy($"{s_tests}.deps.json", binaries["Snippets.deps.json"]); // the runtime looks for assemblies next to this file
        using var file = File.Create(binaries["Snippets.dll"]);
        var support = Support.Select(name =>
            PageCode.Parse($"using Orleans.Hosting; using Xunit; {Repository.Read($"tests/Daybook.Repository.Tests/Examples/{name}.cs")}"));
        if (UsesEdition)
            support = support.Append(PageCode.Parse("[assembly: Daybook.DaybookEdition(1)]"));
        return [.. PageCode.Errors(assemblies.Compile(code, hasSilos).AddSyntaxTrees(support).Emit(file).Diagnostics)];
    }

    private static async Task<Run> RunAsync(string program, ExampleServers servers, TemporaryFolder folder, TimeSpan limit)
    {
        await using var process = ServerProcess.Start("env",
        [
            .. ExampleBuckets.WithoutCloudSettings, .. servers.Variables,
            "dotnet", "exec", "--runtimeconfig", $"{s_tests}.runtimeconfig.json", program,
        ], folder.Path);
        var exit = process.WaitForExitAsync();
        if (!await new UnstarvedTime(process.Id).EndsWithinAsync(exit, limit))
            return new([$"It did not end:\n{process.OutputTail}"], []);

        var code = await exit;
        var results = File.Exists(folder[ExampleResults.FileName]) ? await File.ReadAllLinesAsync(folder[ExampleResults.FileName]) : [];
        return new(code == 0 ? [] : [$"It ended with {code}:\n{process.OutputTail}"], results);
    }

    /// <summary>Why a program did not run to its end, and the lines that it gave to <see cref="ExampleResults"/>.</summary>
    internal sealed record Run(IReadOnlyList<string> Failures, IReadOnlyList<string> Results);
}
