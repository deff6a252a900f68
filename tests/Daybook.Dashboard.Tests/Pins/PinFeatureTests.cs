using System.Text;
using Daybook.Cli.Tests;
using Daybook.Embedded;
using Daybook.Servers.Leaks;

namespace Daybook.Dashboard.Tests.Pins;

/// <summary>A feature gets supervision, backups and removals without a change outside its folder.</summary>
[Integration]
public sealed class PinFeatureTests
{
    private const string Card = "4111111111111111";
    private const string Own = "order/42", Tenants = "order/@tenant:north/42";

    [Fact]
    public async Task Its_job_is_listed()
    {
        await using var shop = await StartPinnedAsync();

        var job = Assert.Single(BookOf(shop).Jobs.Status(), each => each.Name == "pins");

        Assert.NotNull(job.LastSuccess);
        Assert.Matches("pins .* idle", await RunAsync("jobs", "--book", $"{shop.Address}"));
    }

    [Fact]
    public async Task Its_record_survives_backup_and_restore_by_a_tool_that_does_not_know_it()
    {
        using var folder = new TemporaryFolder();
        await using var shop = await StartPinnedAsync();
        await shop.CloseAsync();

        await RunAsync("backup", "--book", shop.Folder, "--to", folder["backups"]);
        await RunAsync("restore", "--from", folder["backups"], "--book", folder["restored"]);

        await using var restored = await StartAsync(book => book.UseEmbedded(folder["restored"]));
        Assert.Equal([(Own, Card), (Tenants, Card)], await NotesAsync(restored));
    }

    [Fact]
    public async Task Its_data_is_reached_by_a_redaction_and_by_the_deletion_of_a_tenant()
    {
        await using var shop = await StartPinnedAsync();

        await shop.Book.Admin.RedactAsync(new(new StreamId(Own), [1], [new("note")], "PCI"));
        Assert.Equal([(Own, "[redacted]"), (Tenants, Card)], await NotesAsync(shop));

        await shop.Book.Admin.DeleteTenantAsync("north");
        Assert.Equal([(Own, "[redacted]")], await NotesAsync(shop));
        Assert.Empty(new LeakSearch(Card).InFolder(shop.Folder).Places);
    }

    private static Book BookOf(RunningShop shop) => IBookHost.Of(shop.Book)!.Local!;

    private static PinBoard BoardOf(RunningShop shop) => BookOf(shop).Features.Services.Get<PinBoard>();

    private static async Task<List<(string, string)>> NotesAsync(RunningShop shop) =>
        [.. (await BoardOf(shop).ReadAsync()).Select(pin => (pin.Key, $"{pin.Value?["note"]}"))];

    private static Task<RunningShop> StartAsync(Action<DaybookBuilder>? store = null) =>
        RunningShop.StartAsync(partitions: 2, configure: book => PinFeature.AddTo(book.Ignore("paid")), store: store);

    private static async Task<RunningShop> StartPinnedAsync()
    {
        var shop = await StartAsync();
        EventData[] events = [new("paid", Encoding.UTF8.GetBytes($$"""{"note":"{{Card}}"}"""))];
        foreach (var book in new[] { shop.Book, shop.Book.ForTenant("north") })
            await book.Streams.AppendAsync(new StreamId(Own), ExpectedVersion.Any, events, new CommandId(Guid.NewGuid()));
        await BoardOf(shop).PinAsync(Own);
        await BoardOf(shop).PinAsync(Tenants);
        await BookOf(shop).Jobs.IdleAsync();
        return shop;
    }

    private static async Task<string> RunAsync(params string[] words)
    {
        var (code, output) = await InProcessTool.ToolAsync(words);
        Assert.True(code == 0, output);
        return output;
    }
}
