using Daybook.Coordination;

namespace Daybook.Cluster.Tests.Books;

public sealed class LeaseLabelTests
{
    [Theory]
    [InlineData(null, "process 7 on web-1, up to level 0.4.0")]
    [InlineData("[::1]:11111", "process 7 on web-1, listening at [::1]:11111, up to level 0.4.0")]
    public void Label_ends_with_the_level_where_earlier_releases_look_for_it(string? address, string label)
    {
        var process = new RunningProcess("process 7 on web-1", new Version(0, 4, 0)) { Address = address };

        Assert.Equal((label, process), (process.Label, RunningProcess.Parse(label)));
    }
}
