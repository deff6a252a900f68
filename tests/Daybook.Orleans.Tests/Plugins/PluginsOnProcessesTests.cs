using Daybook.Orleans.Tests.Silos;
using Daybook.Plugins.Tests;
using Daybook.Servers.Debian;
using Daybook.Servers.Processes;

namespace Daybook.Orleans.Tests.Plugins;

/// <summary>Silos as processes on ZooKeeper and BookKeeper get plugins while they run.</summary>
[Soak]
public sealed class PluginsOnProcessesTests
{
    private const int Commands = 200;

    [SkippableFact(typeof(MissingToolException))]
    public async Task Plugin_is_upgraded_under_load_and_outlives_the_silo_that_loaded_it()
    {
        using var folder = new PluginFolder();
        using var empty = new PluginFolder();
        await using var cluster = await SmallCluster.StartAsync();
        var (first, second) = (await cluster.AddAsync(plugins: folder.Root), await cluster.AddAsync(plugins: empty.Root));
        folder.Write("stock", "1.0", Stock.First);
        Assert.Equal("load 1.0", await AskAsync(first, "load stock"));

        await Task.WhenAll(SendAsync(first), SendAsync(second));
        folder.Write("stock", "2.0", Stock.Second);
        await first.WriteLineAsync("load stock");
        await Task.WhenAll(SendAsync(first), SendAsync(second));
        var answers = await AnswersAsync(first, (2 * Commands) + 1);
        Assert.True(answers.Remove("load 2.0"));
        Assert.All(answers.Concat(await AnswersAsync(second, 2 * Commands)), answer => Assert.Equal("send Accepted", answer));

        await cluster.KillAsync(first);
        var third = await cluster.AddAsync(plugins: empty.Root);
        Assert.Equal("send Accepted", await AskAsync(third, """send Add {"item":"nail","count":1}"""));
        Assert.Equal("rollback 1.0", await AskAsync(third, "rollback stock"));
        Assert.Equal("remove done", await AskAsync(second, "remove stock"));
        Assert.StartsWith("send failed: No handler", await AskAsync(second, """send Add {"item":"nail","count":1}"""),
            StringComparison.Ordinal);
    }

    private static async Task SendAsync(ServerProcess silo)
    {
        for (var i = 0; i < Commands; i++)
            await silo.WriteLineAsync($$"""send Add {"item":"item-{{i % 50}}","count":1}""");
    }

    /// <summary>The next answers, in the order in which they come.</summary>
    private static async Task<List<string>> AnswersAsync(ServerProcess silo, int count)
    {
        using var limit = new CancellationTokenSource(TimeSpan.FromMinutes(2));
        var answers = new List<string>();
        while (answers.Count < count)
        {
            if (await silo.ReadLineAsync(cancellationToken: limit.Token) is var line && line.Split(' ')[0] is "send" or "load")
                answers.Add(line);
        }
        return answers;
    }

    private static async Task<string> AskAsync(ServerProcess silo, string line)
    {
        using var limit = new CancellationTokenSource(TimeSpan.FromMinutes(2));
        await silo.WriteLineAsync(line);
        return await silo.ReadLineAsync(line.Split(' ')[0], limit.Token);
    }
}
