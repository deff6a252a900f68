using System.Text.RegularExpressions;
using Daybook.Hosting.Tests.Templates;
using Daybook.Servers.BookKeeper;
using Daybook.Servers.Packages;
using Daybook.Servers.Postgres;
using Xunit.Abstractions;

namespace Daybook.Hosting.Tests.Upgrades;

/// <summary>A place for a new book, with a deployment of the two builds, its load and the tool.</summary>
internal sealed class UpgradeStage : IAsyncDisposable
{
    private readonly ITestOutputHelper _output;
    private readonly Func<ValueTask> _removeStore;

    private UpgradeStage((PublishedImage Old, PublishedImage New) images, ITestOutputHelper output, string book,
        string connectionString, string setting, Func<ValueTask> removeStore)
    {
        Old = images.Old;
        New = images.New;
        _output = output;
        _removeStore = removeStore;
        Deployment = new Deployment(images.New, connectionString, setting);
        Load = new UpgradeLoad(Deployment);
        Tool = new UpgradeTool(book, TwoBuilds.Previous);
    }

    public PublishedImage Old { get; }

    public PublishedImage New { get; }

    public Deployment Deployment { get; }

    public UpgradeLoad Load { get; }

    public UpgradeTool Tool { get; }

    /// <summary>The mode is <c>replicas</c>, <c>spread</c> or <c>standbys</c> for a book in PostgreSQL, or else <c>silos</c> or
    /// <c>folder</c>.</summary>
    public static async Task<UpgradeStage> NewAsync(TwoBuilds builds, string mode, ITestOutputHelper output, bool hadEdition = true)
    {
        var images = await builds.ImagesAsync(hadEdition);
        if (mode == "folder")
        {
            var folder = new TemporaryFolder();
            return new(images, output, folder["book"], "", $"Daybook__Folder={folder["book"]}", () => RemoveAsync(folder));
        }
        var server = await PostgresServer.StartAsync(new PostgresServerOptions { Fsync = true });
        if (mode == "silos")
        {
            var bookies = await BookieCluster.StartAsync(3);
            return new(images, output, bookies.Place, server.ConnectionString, $"ZooKeeper={bookies.ConnectString}",
                () => new(Task.WhenAll(bookies.DisposeAsync().AsTask(), server.DisposeAsync().AsTask())));
        }
        return new(images, output, $"postgres://postgres@127.0.0.1:{server.Port}/postgres", server.ConnectionString,
            $"Mode={mode}", server.DisposeAsync);
    }

    /// <summary>Waits until a process owns the whole book, and checks its release.</summary>
    public async Task OwnsAsync(Pod pod, PublishedImage image)
    {
        await Wait.UntilAsync(async () => (await pod.Client.GetAsync("/process")).Text("owns") == "True", "the process owned the book");
        Assert.Equal(image == Old ? TwoBuilds.Previous.Name : Release.Today, (await pod.Client.GetAsync("/process")).Text("release"));
    }

    /// <summary>
    /// Starts a process that must report an error and never be ready. It need not exit: a host that has waited 2 s for its book starts
    /// without it, and then only logs the error.
    /// </summary>
    /// <param name="image">What it runs.</param>
    /// <param name="error">A regular expression for a line of its output.</param>
    public async Task IsRefusedAsync(PublishedImage image, string error)
    {
        var pod = Deployment.Start(image);
        var reported = ReportsAsync(pod, error);
        await Wait.UntilAsync(async () =>
        {
            var isOver = reported.IsCompleted;
            Assert.False(await Health.IsGoodAsync(pod.Client.Http.BaseAddress!), "The process became ready.");
            return isOver;
        }, "the process had reported an error", image.StartupLimit);
        Assert.True(await reported, $"The process ended without a line that matches '{error}'.");
        pod.Process.Terminate();
        await pod.Process.WaitForExitAsync().WaitAsync(Wait.Limit);
    }

    /// <summary>Waits until the read model that hashes events equals a read, in every process. The load has stopped.</summary>
    /// <param name="member"><c>count</c>, or <c>hash</c> for a build that follows the book's order.</param>
    public Task ChainEqualsReadAsync(string member) => Task.WhenAll(Deployment.Ready.Select(pod => Wait.UntilAsync(
        async () => await pod.Client.GetAsync("/chain") is { Status: 200, Body: var body }
            && body.GetProperty("shown").GetProperty(member).GetInt32() == body.GetProperty("read").GetProperty(member).GetInt32(),
        $"the read model had the {member} of a read")));

    public Task OldReleaseIsRefusedAsync() => IsRefusedAsync(Old,
        $@"(\({ErrorCode.NewerFormat}\)|cannot take ownership of the book): The book was upgraded to level {Release.Today}");

    public async ValueTask DisposeAsync()
    {
        Load.Dispose();
        _output.WriteLine(Deployment.Output);
        await Deployment.DisposeAsync();
        await _removeStore();
    }

    private static async Task<bool> ReportsAsync(Pod pod, string error)
    {
        while (await pod.Process.NextLineAsync() is { } line)
        {
            if (Regex.IsMatch(line, error))
                return true;
        }
        return false;
    }

    private static ValueTask RemoveAsync(TemporaryFolder folder)
    {
        folder.Dispose();
        return ValueTask.CompletedTask;
    }
}
