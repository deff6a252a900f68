using Daybook.Core.Rpc;
using Daybook.Scheduling;
using Daybook.Servers;
using Daybook.Testing.Time;

namespace Daybook.Core.Tests.Remote;

public sealed class RetriesTests
{
    [Fact]
    public async Task Request_is_repeated_while_the_clock_of_a_test_stands_still()
    {
        var retries = new Retries(TimeSpan.FromSeconds(30), Scheduler.ThreadPool, new ManualTime());
        var attempts = 0;

        var answered = retries.RunAsync(
            _ => ++attempts < 3 ? throw new DaybookException(ErrorCode.Unavailable, "The partition moves.") : new ValueTask<int>(attempts),
            isEndless: false, CancellationToken.None);

        Assert.Equal(3, await answered.AsTask().WaitAsync(Wait.Limit));
    }
}
