using Daybook.Scheduling;

namespace Daybook.Core.Tests.Scheduling;

public sealed class BackoffTests
{
    private static readonly Backoff s_backoff = new(TimeSpan.FromMilliseconds(100), TimeSpan.FromSeconds(1));

    [Theory]
    [InlineData(0, 100)]
    [InlineData(1, 100)]
    [InlineData(2, 200)]
    [InlineData(4, 800)]
    [InlineData(5, 1000)]
    [InlineData(65, 1000)]
    [InlineData(int.MaxValue, 1000)]
    public void The_delay_doubles_up_to_the_limit(int failures, int milliseconds) =>
        Assert.Equal(TimeSpan.FromMilliseconds(milliseconds), s_backoff.After(failures));

    [Theory]
    [InlineData(0.0, 200)]
    [InlineData(0.5, 300)]
    [InlineData(1.0, 400)]
    public void Jitter_takes_off_up_to_half(double jitter, int milliseconds) =>
        Assert.Equal(TimeSpan.FromMilliseconds(milliseconds), s_backoff.After(3, jitter));

    [Fact]
    public void A_delay_without_a_limit_does_not_overflow() =>
        Assert.Equal(TimeSpan.MaxValue, new Backoff(TimeSpan.FromSeconds(1)).After(1000));
}
