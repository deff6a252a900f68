using Daybook.Core.Log;
using Daybook.Scheduling;
using Daybook.Servers;
using Daybook.Testing.Time;

namespace Daybook.Core.Tests.Partitions;

public sealed class OpeningLogTests
{
    [Theory]
    [InlineData(ErrorCode.Unavailable, "cannot be opened yet and is tried again")]
    [InlineData(ErrorCode.InvalidArgument, "could not be opened")]
    public async Task Retry_is_announced_only_while_the_opener_waits_for_a_failure_that_may_pass(ErrorCode code, string reminder)
    {
        using var log = new LogLines();
        var time = new ManualTime();
        await using var opening = new Opening<StoredBook>("store", _ => throw new DaybookException(code, "Why."),
            new BookReadiness(Scheduler.ThreadPool), Scheduler.ThreadPool, time, log);
        opening.Start();
        await time.NextTimerAsync();
        time.Advance(TimeSpan.FromMinutes(2));
        await Wait.UntilAsync(() => log.Lines.Count > 1, "the reminder was logged");
        Assert.Equal(["Information: The store could not be opened: Why.", $"Information: The store {reminder}: Why."], log.Lines);
    }
}
