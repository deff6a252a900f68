using System.Text;
using Daybook.BookKeeper.Store;

namespace Daybook.BookKeeper.Tests.Placement;

public sealed class ReplicationRecordTests
{
    private const string Golden = """{"format":1,"ensemble":5,"writeQuorum":4,"ackQuorum":3,"allowSmallerEnsembles":true,"digest":""" +
        """
        "Crc32C","rackPolicy":"Acks","minRacks":3,"racks":{"a:1":"a","b:1":"b"}}
        """;

    private static readonly BookKeeperStoreOptions s_store = new() { Ensemble = 5, WriteQuorum = 4, AckQuorum = 3 };

    [Fact]
    public void Record_has_its_golden_bytes()
    {
        var placement = new RackAwarePlacement(bookie => bookie.Value[..1]) { AcksSpanRacks = true, MinRacks = 3 };
        Assert.Equal(Golden, Encoding.UTF8.GetString(LedgerReplication.Of(s_store, placement, [new("b:1"), new("a:1")], null).ToBytes()));
        Assert.Equal(s_store, Parse(Golden)!.ApplyTo(new()));
        Assert.True(Parse(Golden)!.NewPlacement() is { AcksSpanRacks: true, MinRacks: 3 });
    }

    [Fact]
    public void Bookie_that_is_down_and_gone_from_the_map_keeps_its_rack()
    {
        var map = new Dictionary<string, string> { ["b:1"] = "moved", ["c:1"] = "c" };
        var now = LedgerReplication.Of(s_store, new RackAwarePlacement(bookie => map[bookie.Value]), [new("c:1")], Parse(Golden));
        Assert.Equal(["a", "moved", "c"], now.Racks.Values);
    }

    [Theory]
    [InlineData("format\":1", "format\":2")]
    [InlineData("ensemble\":5", "ensemble\":2")]
    [InlineData("Acks", "Other")]
    [InlineData("racks\":", "other\":")]
    [InlineData("}}", "")]
    public void Damaged_or_newer_record_is_not_used(string text, string by) =>
        Assert.Null(Parse(Golden.Replace(text, by, StringComparison.Ordinal)));

    private static LedgerReplication? Parse(string json) => LedgerReplication.TryParse(Encoding.UTF8.GetBytes(json));
}
