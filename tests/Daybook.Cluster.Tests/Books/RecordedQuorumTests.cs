using System.Text;
using Daybook.BookKeeper;
using Daybook.BookKeeper.Store;
using Daybook.Cluster.Tests.Support;
using Daybook.Embedded;
using Daybook.Servers.BookKeeper;
using Daybook.Servers.Debian;
using Daybook.ZooKeeper.Coordination;

namespace Daybook.Cluster.Tests.Books;

/// <summary>The first bookie is alone in its rack, so every ledger that spans racks includes it.</summary>
[Integration, Collection(ThreeBookiesCollection.Name)]
public sealed class RecordedQuorumTests(ThreeBookies bookies) : IDisposable
{
    private const string Key = "features/replication";
    private readonly TemporaryFolder _folder = new();
    private readonly PassingLoad _load = new(seed: 7);
    private readonly string _root = $"/quorums-{Guid.NewGuid():N}";
    private BookieCluster _cluster = null!;

    public void Dispose() => _folder.Dispose();

    [SkippableFact(typeof(MissingToolException))]
    public async Task Restore_and_repartitioning_write_as_the_application_does()
    {
        _cluster = await bookies.StartedAsync();
        await RunApplicationAsync("a");

        await Tools.ExpectAsync(0, "backup", "--book", Place("a"), "--to", _folder["backup"]);
        await Tools.ExpectAsync(0, "restore", "--from", _folder["backup"], "--book", Place("b"));
        await ExpectAcrossRacksAsync("b");
        await Tools.ExpectAsync(0, "repartition", "--book", Place("b"), "--to", Place("c"), "--partitions", "3");
        await ExpectAcrossRacksAsync("c");

        await Tools.ExpectAsync(0, "restore", "--from", _folder["backup"], "--book", _folder["book"]);
        await Tools.ExpectAsync(0, "promote", "--book", _folder["book"], "--to", Place("d"));
        await ExpectAcrossRacksAsync("d");
    }

    [SkippableFact(typeof(MissingToolException))]
    public async Task First_promotion_checks_its_options_against_the_bookies_and_records_them()
    {
        _cluster = await bookies.StartedAsync();
        await using (var book = await new DaybookBuilder().AddHandlers(typeof(PurseHandlers)).UseEmbedded(_folder["book"]).OpenAsync())
            await _load.SendAsync(book, 10);
        string[] promote = ["promote", "--book", _folder["book"], "--to", Place("a")];
        string[] acks = [.. promote, "--quorums", "2/2/1", "--rack-policy", "acks"];

        await FailsAsync("three numbers", [.. promote, "--quorums", "3/2"]);
        await FailsAsync("larger than the write quorum", [.. promote, "--quorums", "3/2/3"]);
        await FailsAsync("one of: 'none' 'spread'", [.. promote, "--rack-policy", "zones"]);
        await FailsAsync("3 bookies are writable", [.. promote, "--quorums", "5/5/4"]);
        await FailsAsync("without a rack policy", [.. promote, .. Racks(RackOf)]);
        await FailsAsync("a bookie and its rack", [.. acks, "--rack", "east"]);
        await FailsAsync("no rack is recorded", acks);
        await FailsAsync("found no ensemble", [.. acks, .. Racks(_ => "east")]);
        await FailsAsync("only to a zookeeper://",
            ["repartition", "--book", _folder["book"], "--to", _folder["other"], "--partitions", "3", "--quorums", "3/3/2"]);
        await Tools.ExpectAsync(0, [.. acks, .. Racks(RackOf)]);
        await ExpectAcrossRacksAsync("a");

        await Tools.ExpectAsync(0, "repartition", "--book", Place("a"), "--to", Place("b"), "--partitions", "3");
        await ExpectAcrossRacksAsync("b");
    }

    [SkippableFact(typeof(MissingToolException))]
    public async Task Damaged_record_stops_only_the_tools_writes_until_the_application_starts()
    {
        _cluster = await bookies.StartedAsync();
        await RunApplicationAsync("a");
        await using (var records = await OpenRecordsAsync("a"))
            await records.UpdateAsync(Key, "{}"u8.ToArray(), (await records.ReadAsync(Key))!.Version);

        await Tools.ExpectAsync(0, "export", "--book", Place("a"));
        await FailsAsync("Restart the application", ["bench", "--book", Place("a")]);
        await FailsAsync("Restart the application", ["repartition", "--book", Place("a"), "--to", Place("b"), "--partitions", "3"]);
        await RunApplicationAsync("a");
    }

    private static async Task FailsAsync(string message, string[] words) =>
        Assert.Contains(message, await Tools.ExpectAsync(2, words), StringComparison.Ordinal);

    private string Place(string name) => $"{_cluster.Place}{_root}{name}";

    private string RackOf(BookieId bookie) => bookie.Value == _cluster.Bookies[0].Id ? "east" : "west";

    private IEnumerable<string> Racks(Func<BookieId, string> rackOf) =>
        _cluster.Bookies.SelectMany(bookie => new[] { "--rack", $"{bookie.Id}={rackOf(new(bookie.Id))}" });

    private async Task<ZooKeeperCoordinator> OpenRecordsAsync(string name) =>
        await ZooKeeperCoordinator.OpenAsync(Clients.Options(_cluster.ConnectString).ZooKeeper, _root + name);

    private async Task RunApplicationAsync(string name)
    {
        var client = Clients.Options(_cluster.ConnectString) with { Placement = new RackAwarePlacement(RackOf) { AcksSpanRacks = true } };
        var store = new BookKeeperStoreOptions { Ensemble = 2, WriteQuorum = 2, AckQuorum = 1, Book = _root + name };
        await using var book = await new DaybookBuilder().AddHandlers(typeof(PurseHandlers)).UseBookKeeper(client, store, store.Book)
            .OpenAsync();
        await _load.SendAsync(book, 20);
        await using var records = await OpenRecordsAsync(name);
        await Wait.UntilAsync(async () => await records.ReadAsync(Key) is { } found && LedgerReplication.TryParse(found.Value.Span) != null,
            "the book recorded its quorums");
    }

    private async Task ExpectAcrossRacksAsync(string name)
    {
        await using var client = await BookKeeperClient.ConnectAsync(Clients.Options(_cluster.ConnectString));
        var count = 0;
        await foreach (var id in client.ListAsync())
        {
            if (await client.DescribeAsync(id) is not { } ledger
                || Encoding.UTF8.GetString(ledger.CustomMetadata.GetValueOrDefault("book").Span) != _root + name)
                continue;
            Assert.Equal((2, 2, 1), (ledger.Ensemble, ledger.WriteQuorum, ledger.AckQuorum));
            Assert.All(ledger.Fragments, fragment => Assert.Equal(["east", "west"], fragment.Bookies.Select(RackOf).Order()));
            count++;
        }
        Assert.NotEqual(0, count);
    }
}
