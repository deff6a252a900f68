using Daybook.Core.Partition;
using Daybook.Testing.Time;

namespace Daybook.Core.Tests.Partitions;

public sealed class CommandProgressTests
{
    private static readonly Outcome s_rejected = new Outcome.Rejected(default, "no", null);
    private static readonly DaybookException s_unavailable = new(ErrorCode.Unavailable, "No bookie answers.");

    private readonly ManualTime _time = new();
    private readonly CommandProgress _progress;

    public CommandProgressTests() => _progress = new CommandProgress(_time);

    [Fact]
    public void Busy_partition_has_waited_since_its_last_outcome()
    {
        Begin();
        Begin();
        End(s_rejected, after: 20);
        _time.Advance(TimeSpan.FromSeconds(1));

        Assert.Equal(1, _progress.WaitingFor.TotalSeconds);
    }

    [Fact]
    public void Retries_of_a_command_that_the_store_fails_continue_its_wait()
    {
        for (var attempt = 0; attempt < 3; attempt++)
        {
            Begin();
            End(s_unavailable, after: 5);
        }

        Assert.Equal(TimeSpan.Zero, _progress.WaitingFor);
        Begin();
        Assert.Equal(15, _progress.WaitingFor.TotalSeconds);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Idle_time_is_no_wait(bool failed)
    {
        Begin();
        End(failed ? s_unavailable : s_rejected, after: 1);
        _time.Advance(TimeSpan.FromHours(1));
        Begin();

        Assert.Equal(TimeSpan.Zero, _progress.WaitingFor);
    }

    [Fact]
    public void Command_that_begins_in_a_turn_may_end_outside_of_one()
    {
        _progress.BeginInTurn(_time.GetTimestamp());
        _progress.BeginInTurn(_time.GetTimestamp());
        End(s_rejected, after: 1);
        _time.Advance(TimeSpan.FromSeconds(2));
        Assert.Equal(2, _progress.WaitingFor.TotalSeconds);

        _progress.EndInTurn(s_rejected, null, _time.GetTimestamp());
        _time.Advance(TimeSpan.FromSeconds(2));
        Assert.Equal(TimeSpan.Zero, _progress.WaitingFor);
    }

    private void Begin() => _progress.Begin(_time.GetTimestamp());

    private void End(object answer, int after)
    {
        _time.Advance(TimeSpan.FromSeconds(after));
        _progress.End(answer as Outcome, answer as DaybookException, _time.GetTimestamp());
    }
}
