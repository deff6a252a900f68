using Daybook.Projections;
using Daybook.Reactions;
using Daybook.Scheduling;
using Daybook.Testing.Projections;
using Microsoft.Extensions.Logging.Abstractions;

namespace Daybook.Core.Tests.Projections;

public sealed class ActiveFailuresTests
{
    [Fact]
    public void Delays_double_up_to_the_longest_and_a_success_resets_them()
    {
        var options = new ProjectionOptions { FirstRetryDelay = TimeSpan.FromSeconds(1), MaxRetryDelay = TimeSpan.FromSeconds(5) };
        var context = new ProjectionRunnerContext(
            MemoryEventFeed.Decoder, options, Scheduler.ThreadPool, TimeProvider.System, NullLogger.Instance, new Random(1));
        var failures = new ActiveFailures(
            new("tally", 1), default, new AttemptScope("key", default, context, () => default, () => default), new Random(1));

        Assert.All([1.0, 2, 4, 5, 5], whole => Assert.InRange(Fail(), whole / 2, whole));
        Assert.True(failures.Clear(ActiveFailures.Runner, default));
        Assert.InRange(Fail(), 0.5, 1);

        double Fail() => failures.Add(ActiveFailures.Runner, new IOException(), default).Delay.TotalSeconds;
    }
}
