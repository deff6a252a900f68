using System.Diagnostics;

namespace Daybook.Core.Tests.Telemetry;

public sealed class TraceLimitTests
{
    private static readonly long s_second = Stopwatch.Frequency;

    [Theory]
    [InlineData(0, 0, 0)]
    [InlineData(1, 2, 1)]
    [InlineData(1000, 1001, 1000)]
    public void Allows_a_seconds_worth_after_a_rest_and_then_as_many_each_second(int perSecond, int first, int then)
    {
        var limit = new TraceLimit(perSecond);
        var now = 100 * s_second;
        Assert.Equal(first, Allowed(limit, now, now));
        Assert.Equal(then, Allowed(limit, now + 1, now + s_second));
        Assert.Equal(then, Allowed(limit, now + s_second + 1, now + (2 * s_second)));
    }

    /// <summary>How many of 10,000 are allowed that begin at even distances.</summary>
    private static int Allowed(TraceLimit limit, long from, long to) =>
        Enumerable.Range(1, 10_000).Count(i => limit.Allows(from + ((to - from) * i / 10_000)));
}
