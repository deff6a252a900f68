using System.Reflection;
using System.Security.Cryptography;
using System.Text;
using Daybook.Repository.Tests.Examples;
using Daybook.Servers.Packages;

namespace Daybook.Repository.Tests.Releases;

/// <summary>The pages of a release, as programs.</summary>
internal sealed class ReleasedManual
{
    private const int LinesKept = 30;
    private const string Table = $"tests/Daybook.Repository.Tests/Examples/{nameof(ExamplePages)}.cs";
    private static readonly string[] s_folders = ["docs", "src"];

    private readonly Func<string, IEnumerable<string>> _blocksToRun;

    private ReleasedManual(string folder)
    {
        Folder = folder;
        _blocksToRun = LoadTable();
    }

    internal string Folder { get; }

    /// <summary>The pages with code that can run.</summary>
    internal IEnumerable<string> Pages => s_folders
        .SelectMany(folder => Directory.GetFiles(Path.Combine(Folder, folder), "*.md", SearchOption.AllDirectories))
        .Select(path => Path.GetRelativePath(Folder, path)).Append("README.md")
        .Where(page => page != PageCode.AppHostPage && _blocksToRun(page).Any()).Order(StringComparer.Ordinal);

    internal static async Task<ReleasedManual> OfAsync(Release release) => new(await release.SourcesAsync());

    /// <summary>Runs the program of a page. Of a long list of results, the first lines are kept, and a hash of the others.</summary>
    internal async Task<ExampleProcess.Run> RunAsync(string page, ExampleAssemblies assemblies)
    {
        var program = ResultWatcher.Watched(ExampleProgram.Of(_blocksToRun(page)));
        var run = await new ExampleProcess(Folder, assemblies) { UsesEdition = true }.RunAsync(program, ExampleProcess.Limit);
        if (run.Results.Count <= LinesKept)
            return run;
        var hash = Convert.ToHexString(SHA256.HashData(Encoding.UTF8.GetBytes(string.Join('\n', run.Results.Skip(LinesKept)))));
        return run with { Results = [.. run.Results.Take(LinesKept), $"{run.Results.Count - LinesKept} more lines: {hash}"] };
    }

    /// <summary>One page needs the changelog's upgrade steps: it never registers its behavior, and no state takes its new event.</summary>
    private IEnumerable<string> Blocks(string page) => PageCode.BlocksIn(File.ReadAllText(Path.Combine(Folder, page))
        .Replace("[EventType(\"bank.deposited.v2\")]", "[EventType(\"bank.deposited.v2\", ChangesState = false)]",
            StringComparison.Ordinal)
        .Replace("var upcasting = new DaybookBuilder()", "var upcasting = new DaybookBuilder().AddBehavior<Audit>()",
            StringComparison.Ordinal));

    /// <summary>Compiles the release's own <see cref="ExamplePages"/>, which supplies what its pages assume.</summary>
    private Func<string, IEnumerable<string>> LoadTable()
    {
        const string Reader = "static class PageCode { public static Func<string, IEnumerable<string>> Blocks; }";
        using var image = new MemoryStream();
        var table = ExampleAssemblies.Today.Compile($"{File.ReadAllText(Path.Combine(Folder, Table))}\n{Reader}", hasSilos: false);
        Assert.Empty(PageCode.Errors(table.Emit(image).Diagnostics));

        var types = Assembly.Load(image.ToArray()).GetTypes().ToLookup(type => type.Name);
        types[nameof(PageCode)].Single().GetField(nameof(PageCode.Blocks))!.SetValue(null, (Func<string, IEnumerable<string>>)Blocks);
        return types[nameof(ExamplePages)].Single()
            .GetMethod(nameof(ExamplePages.BlocksToRun), BindingFlags.Static | BindingFlags.NonPublic)!
            .CreateDelegate<Func<string, IEnumerable<string>>>();
    }
}
