using Daybook.Servers;
using Daybook.Servers.Debian;
using Daybook.Servers.Postgres;

namespace Daybook.Native.Tests.Builds;

/// <summary>The IL of one source differs between builds. That must never change whether a book opens, or what it returns.</summary>
[Soak]
public sealed class EveryBuildTests
{
    [SkippableFact(typeof(MissingToolException))]
    public async Task Each_build_continues_the_books_of_all_others_with_the_same_results()
    {
        await using var server = await PostgresServer.StartAsync();
        using var folder = new TemporaryFolder();
        var (builds, books, logs) = (new ApplicationBuilds(folder), new List<string>(), new Dictionary<string, string>());
        await builds.BuildAsync();
        Assert.Contains("RecordHit", await File.ReadAllTextAsync(folder["coverlet/Shop.dll"]), StringComparison.Ordinal);
        Assert.Contains("ring", (await builds.RunAsync("single", "plugins", folder["plugins"])).Succeeded(),
            StringComparison.OrdinalIgnoreCase);

        foreach (var build in ApplicationBuilds.Names)
        {
            await server.QueryAsync($"create database of_{build}");
            books.AddRange(folder[$"of_{build}"], server.ConnectionStringTo($"of_{build}"));
            await SellAsync(builds, build, books[^2..], sales: 1);
        }
        foreach (var (earlier, build) in ApplicationBuilds.Names.Index())
            logs[build] = await SellAsync(builds, build, books, sales: earlier + 2);

        string[] Logging(string text) => [.. ApplicationBuilds.Names.Where(build => logs[build].Contains(text, StringComparison.Ordinal))];
        Assert.Equal(["trimmed"], Logging("does not index 'receipt => receipt.Total'"));
        Assert.Empty(Logging("does not index 'receipt => receipt.IsLarge'"));
        Assert.Contains("release", Logging("so it is rebuilt as version"));
        Assert.Contains("release", Logging("The fold of Till has changed"));
        Assert.DoesNotContain("coverlet", Logging("The fold of Till")); // it follows the Debug build, and has the same fold
    }

    /// <returns>The log of the run.</returns>
    private static async Task<string> SellAsync(ApplicationBuilds builds, string build, List<string> books, int sales)
    {
        var (run, items) = (await builds.RunAsync(build, [.. books]), sales * (sales + 1) / 2);
        var expected = $"{build}: Till {{ Sales = {sales}, Total = {10 * items} }}, tax {items}, large {sales - 1}, above 10: {sales - 1}";
        Assert.Equal(books.Select(_ => expected), run.Succeeded().TrimEnd().Split('\n').Select(line => $"{build}: {line.TrimEnd()}"));
        return run.Error;
    }
}
