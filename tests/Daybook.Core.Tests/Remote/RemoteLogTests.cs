using Daybook.Core.Rpc;
using Daybook.Servers;
using Daybook.Testing.Time;

namespace Daybook.Core.Tests.Remote;

public sealed class RemoteLogTests
{
    [Fact]
    public void Refusals_between_good_messages_are_logged_at_their_start_once_a_minute_and_at_their_end()
    {
        using var lines = new LogLines();
        var time = new ManualTime();
        var log = new RemoteLog(lines, time);

        for (var second = 0; second < 120; second++, time.Advance(TimeSpan.FromSeconds(1)))
        {
            if (second < 70)
                log.Refused(new DaybookException(ErrorCode.UnknownType, "Unknown."));
            log.Accepted();
        }

        Assert.Equal(
            [
                "Warning: A message from another process was rejected (1 so far): Unknown.",
                "Warning: A message from another process was rejected (61 so far): Unknown.",
                "Information: Messages from other processes are no longer rejected with UnknownType; 70 were rejected in total",
            ],
            lines.Lines);
    }
}
