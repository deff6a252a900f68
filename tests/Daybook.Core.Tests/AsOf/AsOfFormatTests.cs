using System.Globalization;
using Daybook.Core.Common;
using Daybook.Core.Log;

namespace Daybook.Core.Tests.AsOf;

/// <summary>The text of times, and the bytes that the index has for reads as of a time.</summary>
public sealed class AsOfFormatTests
{
    [Theory]
    [InlineData("2026-03-31", null, "2026-03-31T23:59:59.9999999Z")]
    [InlineData("2026-03-31", "Europe/Berlin", "2026-03-31T21:59:59.9999999Z")]
    [InlineData("2026-03-07", "America/Havana", "2026-03-08T04:59:59.9999999Z")] // the next midnight is skipped
    [InlineData("2026-10-31", "America/Havana", "2026-11-01T03:59:59.9999999Z")] // the next midnight comes twice
    [InlineData("9999-12-31", "America/Havana", "9999-12-31T23:59:59.9999999Z")]
    [InlineData("2026-03-31T17:00", null, "2026-03-31T17:00:00Z")]
    [InlineData("2026-03-31 17:00:05", "Europe/Berlin", "2026-03-31T15:00:05Z")]
    [InlineData("2026-03-31T17:00:00.1234567Z", "Europe/Berlin", "2026-03-31T17:00:00.1234567Z")]
    [InlineData("2026-03-31T17:00:00-04:00", null, "2026-03-31T21:00:00Z")]
    [InlineData("2026-03-31T17:00:00 02:00", null, "2026-03-31T15:00:00Z")]
    public void Text_means_one_instant(string text, string? zone, string expected) =>
        Assert.Equal(DateTimeOffset.Parse(expected, CultureInfo.InvariantCulture), AsOfTime.Parse(text, zone));

    [Theory]
    [InlineData("03/04/2026", null, "Use the form 2026-03-31")]
    [InlineData("2026-02-30", null, "not a valid date")]
    [InlineData("17:00", null, "not a valid date")]
    [InlineData("", null, "not a valid date")]
    [InlineData("2026-03-31", "Berlin", "such as Europe/Berlin")]
    [InlineData("2026-03-31", "Europe", "such as Europe/Berlin")]
    [InlineData("2026-03-29T02:30", "Europe/Berlin", "Add an offset")]
    [InlineData("2026-10-25T02:30", "Europe/Berlin", "Add an offset")]
    public void Text_that_is_not_one_instant_is_refused_with_a_remedy(string text, string? zone, string message) =>
        Assert.Contains(message, Assert.Throws<DaybookException>(() => AsOfTime.Parse(text, zone)).Message, StringComparison.Ordinal);

    [Fact]
    public void Golden_bytes_of_the_times_of_a_head_and_of_a_milestone()
    {
        var at = new Location(new LedgerId(3), 200, 24);
        var head = new StoredHead(9, at, 7, 0, default) { Times = new(5, 8, 1, 2) };
        using var encoder = new RecordEncoder();
        head.Write(encoder);
        Assert.Equal("12091803C801070000000000000005080102", Convert.ToHexString(encoder.WrittenSpan));
        Assert.Equal(head, StoredHead.Read(encoder.WrittenMemory));

        var milestone = new Milestone(8, 9, at, at with { Byte = 40 });
        var key = HeadKeys.OfMilestone("a", milestone.Latest, milestone.Version, new byte[HeadKeys.MostBytes]);
        encoder.Rewind(0);
        milestone.Write(encoder);
        Assert.Equal("FFFF6100" + "0000000000000008" + "0000000000000009", Convert.ToHexString(key));
        Assert.Equal("1803C8012803C801", Convert.ToHexString(encoder.WrittenSpan));
        Assert.Equal(milestone, Milestone.Read(key, encoder.WrittenSpan));
    }
}
