using Daybook.Projections;

namespace Daybook.Core.Tests.Projections;

public sealed class RunnerMachineTests
{
    private static readonly ProjectionId Tally = new("tally", 1);

    private readonly RunnerMachine _machine = new(Tally, default);

    [Fact]
    public void A_success_ends_a_failure_but_a_start_alone_does_not()
    {
        _machine.On(new RunnerInput.Failed(new IOException()));
        _machine.On(new RunnerInput.Paused());
        _machine.On(Started(default, new JournalOffset(4)));
        Assert.Equal((ProjectionState.Retrying, false), (_machine.State, _machine.HasRecovered));

        _machine.On(BatchRead(new JournalOffset(2), new JournalOffset(4), null));
        _machine.On(new RunnerInput.Applied());
        Assert.Equal((ProjectionState.CatchingUp, null, true), (_machine.State, _machine.Error, _machine.HasRecovered));
    }

    [Fact]
    public void It_has_caught_up_when_a_read_reached_the_head_of_its_time()
    {
        _machine.On(Started(default, new JournalOffset(4)));
        _machine.On(BatchRead(new JournalOffset(3), new JournalOffset(4), null));
        Assert.Equal(RunnerAct.Read, _machine.On(new RunnerInput.Applied()).Act);
        _machine.On(BatchRead(new JournalOffset(6), new JournalOffset(6), null));
        Assert.Equal(RunnerAct.TellCaughtUp, _machine.On(new RunnerInput.Applied()).Act);
        Assert.Equal(new RunnerStep(RunnerAct.Read), _machine.On(new RunnerInput.CaughtUpTold()));
        Assert.Equal((ProjectionState.Running, 6), (_machine.State, _machine.Checkpoint.Sum.Value));
    }

    [Fact]
    public void Poison_outside_the_batch_parks_rather_than_move_the_checkpoint_past_it()
    {
        _machine.On(Started(default, new JournalOffset(4)));
        _machine.On(BatchRead(new JournalOffset(3), new JournalOffset(4), null));

        Assert.Equal(new RunnerStep(RunnerAct.Wait), _machine.On(new RunnerInput.Failed(PoisonAt(3))));
    }

    [Theory, InlineData(3, false), InlineData(4, true)]
    public void It_has_caught_up_at_its_start_only_if_the_checkpoint_is_the_head(long checkpoint, bool hasCaughtUp) =>
        Assert.Equal(hasCaughtUp ? RunnerAct.TellCaughtUp : RunnerAct.Read,
            _machine.On(Started(new JournalOffset(checkpoint), new JournalOffset(4))).Act);

    [Fact]
    public void Failure_is_over_when_a_start_finds_nothing_left_to_do()
    {
        _machine.On(new RunnerInput.Failed(new IOException()));
        _machine.On(Started(default, default));
        _machine.On(new RunnerInput.CaughtUpTold());

        Assert.Equal((ProjectionState.Running, null, true), (_machine.State, _machine.Error, _machine.HasRecovered));
    }

    [Fact]
    public void Skipped_event_counts_once_when_its_batch_was_applied_but_reported_as_failed()
    {
        var head = new JournalOffset(4);
        _machine.On(Started(default, head));
        _machine.On(BatchRead(head, head, PoisonAt(0)));
        _machine.On(new RunnerInput.Resumed(true));
        Assert.Equal((null, 1), (_machine.Error, _machine.Skipped));

        _machine.On(Started(default, head));
        _machine.On(BatchRead(head, head, null));
        _machine.On(new RunnerInput.Failed(new IOException()));
        _machine.On(Started(head, head, skipped: 1));

        Assert.Equal((1, false), (_machine.Skipped, _machine.SkipsAny));
    }

    [Fact]
    public void J8_after_any_number_of_failures_no_event_is_passed_unapplied()
    {
        for (var seed = 0; seed < 2000; seed++)
            RandomRun(new Random(seed));
    }

    // The sink applies each range unless a poison record is in it; the run checks that a poison record is never inside an applied range.
    private static void RandomRun(Random random)
    {
        var machine = new RunnerMachine(Tally, default);
        const long head = 30;
        var poison = Enumerable.Range(0, (int)head).Where(_ => random.Next(8) == 0).Select(i => (long)i).ToHashSet();
        long checkpoint = 0, read = 0;
        var step = RunnerMachine.First;
        for (var i = 0; i < 500 && !(step.Act == RunnerAct.Read && machine.Checkpoint.Sum.Value == head); i++)
        {
            if (step.Act != RunnerAct.Wait && random.Next(6) == 0)
            {
                step = machine.On(new RunnerInput.Failed(new IOException()));
                continue;
            }
            switch (step.Act)
            {
                case RunnerAct.Start:
                    step = machine.On(Started(new JournalOffset(checkpoint), new JournalOffset(head)));
                    break;
                case RunnerAct.Read:
                    Assert.Equal(checkpoint, machine.Checkpoint.Sum.Value);
                    read = Math.Min(head, checkpoint + random.Next(1, 12));
                    var undecodable = random.Next(2) == 0 ? First(checkpoint, read) : null;
                    step = machine.On(BatchRead(new JournalOffset(read), new JournalOffset(head),
                        undecodable is { } u ? PoisonAt(u) : null));
                    break;
                case RunnerAct.Apply:
                    Assert.InRange(step.Until!.Sum.Value, checkpoint + 1, read);
                    if (First(checkpoint, step.Until!.Sum.Value) is { } bad)
                    {
                        step = machine.On(new RunnerInput.Failed(PoisonAt(bad)));
                        break;
                    }
                    checkpoint = step.Until!.Sum.Value;
                    step = machine.On(new RunnerInput.Applied());
                    break;
                case RunnerAct.TellCaughtUp:
                    step = machine.On(new RunnerInput.CaughtUpTold());
                    break;
                case RunnerAct.Wait when machine.ParkedAt is null:
                    step = machine.On(new RunnerInput.Paused());
                    break;
                case RunnerAct.Wait:
                    Assert.Equal(checkpoint, machine.ParkedAt!.Position.Offset.Value);
                    Assert.Contains(checkpoint, poison);
                    poison.Remove(checkpoint);
                    step = machine.On(new RunnerInput.Resumed(true));
                    break;
            }
        }
        Assert.Equal(head, checkpoint);

        long? First(long from, long to)
        {
            var bad = poison.Where(p => p >= from && p < to).ToList();
            return bad.Count == 0 ? null : random.Next(2) == 0 ? bad.Min() : bad[random.Next(bad.Count)];
        }
    }

    private static RunnerInput.Started Started(JournalOffset checkpoint, JournalOffset head, int skipped = 0) =>
        new(new OffsetCheckpoint(checkpoint), checkpoint == head, skipped);

    private static RunnerInput.BatchRead BatchRead(JournalOffset next, JournalOffset head, PoisonEventException? poison) =>
        new(new OffsetCheckpoint(next), next >= head, poison, failed => new OffsetCheckpoint(failed.Position.Offset));

    private static PoisonEventException PoisonAt(long offset)
    {
        var metadata = new EventMetadata { CommandId = default, Time = default };
        var position = new Position(default, new JournalOffset(offset));
        return new PoisonEventException("tally",
            new RecordedEvent(new StreamId("s"), new StreamVersion(offset + 1), position, "t", default, metadata), new IOException());
    }
}
