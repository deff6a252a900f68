using System.Text;
using Daybook.Core.Log;

namespace Daybook.Core.Tests.Groups;

/// <summary>Books store these texts and depend on these partitions. Add cases, but never change one.</summary>
public sealed class PlacementRuleTests
{
    [Theory]
    [InlineData("tenant", "order/@tenant:north/17", 471)]
    [InlineData("tenant", "order/17", 1167)]
    [InlineData("tenant except north", "order/@tenant:north/17", 223)]
    [InlineData("prefix : of customer,wallet", "wallet/17:eur:x", 274)]
    [InlineData("prefix : of customer,wallet", "customer/17", 274)]
    [InlineData("prefix : of customer,wallet", "order/17:a", 384)]
    [InlineData("prefix :", "konto/ä€:1", 1796)]
    [InlineData("prefix :", "wallet/@tenant:north/17:eur", 3464)]
    [InlineData("prefix /", "seat/@tenant:north/9/a", 3052)]
    [InlineData("prefix :", "daybook.timers/3", 2107)]
    [InlineData("prefix :", "plain", 2430)]
    [InlineData("tenant except acme; prefix :", "wallet/@tenant:acme/17:eur", 1540)]
    [InlineData("tenant except acme; prefix :", "wallet/@tenant:north/17:eur", 471)]
    public void Streams_stay_in_their_partition_for_ever(string rule, string stream, int expected)
    {
        var map = new PartitionMap(4096, PlacementRule.Parse(rule));
        Assert.Equal((expected, expected), (map.Of(new StreamId(stream)).Value, map.Of(Encoding.UTF8.GetBytes(stream)).Value));
    }

    [Theory]
    [InlineData("8 placed tenant")]
    [InlineData("4 relocated 17 to 1000004000000000 placed tenant except a,b; prefix : of customer,wallet")]
    public void Record_is_read_and_written_as_pinned(string pinned) => Assert.Equal(pinned, PartitionsRecord.Parse(pinned).ToString());

    [Fact]
    public void Order_and_spacing_do_not_matter()
    {
        var rule = PlacementRule.ByKeyPrefix('-', "show", "seat", "seat").And(PlacementRule.ByTenant("b", "a"));
        Assert.Equal("tenant except a,b; prefix - of seat,show", rule.ToString());
        Assert.Equal(rule, PlacementRule.Parse(" prefix -  of show, seat;tenant except b ,a"));
        Assert.Equal(PlacementRule.Spread, PlacementRule.Parse("spread"));
    }

    [Theory]
    [InlineData("", "is not a placement rule")]
    [InlineData("tenants", "is not a placement rule")]
    [InlineData("tenant except", "is not a placement rule")]
    [InlineData("tenant except a b", "cannot contain the name 'a b'")]
    [InlineData("prefix : of a,", "cannot contain the name ''")]
    [InlineData("prefix @", "'@' cannot end a key prefix")]
    [InlineData("prefix :; prefix -", "at most one tenant rule and one prefix rule")]
    public void Invalid_text_is_explained(string text, string message) =>
        Assert.Contains(message, Assert.Throws<DaybookException>(() => PlacementRule.Parse(text)).Message, StringComparison.Ordinal);

    [Fact]
    public void Longest_rule_fits_into_the_metadata_of_a_ledger()
    {
        var longest = PlacementRule.ByTenant(new string('a', 586));
        var (most, epoch) = (new JournalOffset(long.MaxValue), new Epoch(long.MaxValue));
        var origin = new JournalIdentity(Guid.AllBitsSet, 4096, new PartitionId(4095)) { Placement = longest, PreviewNames = true }
            .Link(epoch, most, new LedgerId(long.MaxValue)) with { Rewrites = new(long.MaxValue), Timers = new(most, most, int.MaxValue) };

        Assert.InRange(origin.ToBytes().Length, 600, 1024);
        Assert.Throws<DaybookException>(() => PlacementRule.ByTenant(new string('a', 587)));
    }

    [Theory]
    [InlineData("tenant", "order/@tenant:north/", 1)]
    [InlineData("tenant", "order/@tenant:north", 8)]
    [InlineData("prefix :", "order/@tenant:nor", 8)]
    [InlineData("prefix :", "order/@tenant:north/17", 8)]
    [InlineData("prefix :", "order/@tenant:north/17:", 1)]
    [InlineData("prefix : of wallet", "order/17:", 8)]
    [InlineData("spread", "order/17:", 8)]
    public void Listing_reads_one_partition_once_the_group_is_certain(string rule, string prefix, int partitions)
    {
        var map = new PartitionMap(8, PlacementRule.Parse(rule));
        Assert.Equal(partitions, map.WithPrefix(prefix).Count());
        Assert.All(["x", "x/y:z", "/1"], rest => Assert.Contains(map.Of(new StreamId(prefix + rest)), map.WithPrefix(prefix)));
    }
}
