using Daybook.Embedded;
using Daybook.Servers;

namespace Daybook.Cli.Tests.Importing;

/// <summary>Closed books with the tenants north and south: <c>spread</c>, <c>tenant</c> with one partition for each tenant, and
/// <c>regrouped</c>, which was spread first.</summary>
public sealed class ExportedClubs : IAsyncLifetime
{
    private readonly TemporaryFolder _folder = new();

    internal string this[string book] => _folder[book];

    public async Task InitializeAsync()
    {
        foreach (var rule in new[] { "spread", "tenant" })
        {
            await using var book = await Club.Register(new DaybookBuilder().UseEmbedded(_folder[rule]))
                .UsePlacement(PlacementRule.Parse(rule)).Configure(options => options.Partitions = 4).OpenAsync();
            await Club.FillAsync(book, "south");
            await Club.FillAsync(book, "north");
            await Club.SendAsync(book, new Club.Join("ann", "nobody@example.org"));
        }
        TemporaryFolder.Copy(_folder["spread"], _folder["moved"]);
        await InProcessTool.ToolAsync("repartition", "--book", _folder["moved"], "--to", _folder["regrouped"], "--placement", "tenant");
        File.Copy(_folder["spread/subject-keys.db"], _folder["regrouped/subject-keys.db"]);
    }

    public Task DisposeAsync()
    {
        _folder.Dispose();
        return Task.CompletedTask;
    }
}
