using Daybook.Servers.Processes;
using Daybook.Servers.Windows;

namespace Daybook.Windows.Tests;

[CollectionDefinition(nameof(UnderWine))]
public sealed class UnderWine : ICollectionFixture<SharedWine>;

/// <summary>One prefix for all tests, which therefore run one at a time.</summary>
public sealed class SharedWine() : SharedServer<Wine>(() => Wine.StartAsync(typeof(StartupHook).Assembly.Location)), IAsyncLifetime
{
    /// <summary>The Windows path of a project's assembly, built in the same configuration as these tests.</summary>
    public static string Built(string area, string project)
    {
        var output = Path.GetRelativePath(Checkout.PathOf("tests", "Daybook.Windows.Tests"), AppContext.BaseDirectory);
        return Wine.PathOf(Checkout.PathOf(area, project, output, $"{project}.dll"));
    }

    public async Task<ToolRun> DotnetAsync(TemporaryFolder folder, params string[] words) =>
        await (await StartedAsync()).RunAsync(folder.Path, ["dotnet", .. words]);
}
