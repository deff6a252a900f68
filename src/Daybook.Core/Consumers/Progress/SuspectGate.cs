using Daybook.Scheduling;

namespace Daybook.Reactions;

/// <summary>Lets one attempt at a suspect event run at a time in a process, so that a crash is blamed on the right event.</summary>
internal sealed class SuspectGate(Scheduler scheduler, TimeProvider time)
{
    /// <summary>How long an attempt may keep others waiting.</summary>
    private static readonly TimeSpan s_turn = TimeSpan.FromSeconds(5);

    private readonly AsyncLock _turn = new(scheduler);

    /// <summary>Waits for the turn. Dispose of the result to end it.</summary>
    public ValueTask<IDisposable> EnterAsync(CancellationToken cancellationToken) => _turn.EnterAsync(cancellationToken);

    /// <summary>Waits until an attempt has ended, or has had its turn while another is waiting. Never throws.</summary>
    public async Task HoldAsync(Task attempt, CancellationToken cancellationToken)
    {
        do
            await attempt.WaitAsync(s_turn, time, cancellationToken).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        while (!attempt.IsCompleted && !cancellationToken.IsCancellationRequested && !_turn.IsWanted);
    }
}
