using Daybook.Core.Log;
using Daybook.Reactions;

namespace Daybook.Projections;

/// <summary>Gives a parked <see cref="ProjectionRunner"/> its <see cref="ParkedRetries"/>. The runner makes one call at a time.</summary>
internal sealed class RunnerRetries(BatchSource source)
{
    private readonly RunnerMachine _machine = source.Setup.Machine;
    private ParkedRetries? _retries;
    private ParkingSpot? _spot;
    private volatile bool _wasResumed;

    /// <summary>An operator asks for a retry, which starts the schedule again. Any thread may call it.</summary>
    public void NoteResumed() => _wasResumed = true;

    /// <summary>Waits until the runner is resumed, by an operator or because a retry is due.</summary>
    public async ValueTask<RunnerInput> ParkAsync(CancellationToken ending)
    {
        var retries = _retries ??= Create(ending);
        retries.NoteSurvived(_spot);
        _spot = ParkingSpot.Of(_machine.Checkpoint.Sum, _machine.ParkedAt);
        var resumed = source.Status.ParkAsync(ending).AsTask();
        if (await retries.WaitAsync(_spot, _machine.Error, resumed).ConfigureAwait(false))
            source.Status.ResumeIfParked();
        var input = await resumed.ConfigureAwait(false);
        if (Interlocked.Exchange(ref _wasResumed, false))
            retries.Forget(_spot);
        return input;
    }

    /// <summary>Call it after each step.</summary>
    public void Observe(RunnerInput input)
    {
        if (_spot is null || (_machine.Checkpoint.Sum <= _spot.Offset && input is not RunnerInput.CaughtUpTold))
            return;
        _retries!.Forget(_spot);
        _spot = null;
    }

    /// <inheritdoc cref="ParkedRetries.EndAsync"/>
    public ValueTask EndAsync() => _retries?.EndAsync() ?? default;

    private ParkedRetries Create(CancellationToken ending)
    {
        var (writer, context, partition) = (source.Setup.Writer, source.Setup.Context, source.Status.Published.Partition);
        var key = AttemptsState.KeyOf(writer.Projection, writer.Build, partition);
        return new ParkedRetries(
            writer.Projection, partition, new AttemptScope(key, source.Epoch, context, () => _machine.Checkpoint.Sum, () => ending),
            context.Book);
    }
}
