using System.Runtime.ExceptionServices;
using Daybook.Scheduling;

namespace Daybook.ZooKeeper.Recipes;

/// <summary>Work in the background that goes on from session to session until it fails or is stopped,
/// and what waits for its progress.</summary>
internal sealed class SessionWork : IAsyncDisposable
{
    private static readonly TimeSpan s_pause = TimeSpan.FromMilliseconds(200);
    private readonly SessionKeeper _sessions;
    private readonly Func<ZooKeeperClient, CancellationToken, Task> _work;
    private readonly CancellationTokenSource _stop = new();
    private readonly Signal _progress;
    private Task _running = Task.CompletedTask;
    private ExceptionDispatchInfo? _failure;
    private volatile bool _isOver;

    /// <summary>Describes the work; <see cref="Begin"/> begins it.</summary>
    /// <param name="sessions">Where sessions come from.</param>
    /// <param name="work">Done on a session, and on the next when that one has ended. It throws when its session ends, as every call then
    /// does; it may throw for a lost connection too, and is begun again.</param>
    public SessionWork(SessionKeeper sessions, Func<ZooKeeperClient, CancellationToken, Task> work) =>
        (_sessions, _work, _progress) = (sessions, work, new Signal(sessions.Options.Scheduler));

    /// <summary>True when it was stopped.</summary>
    public bool IsStopped => _stop.IsCancellationRequested;

    /// <summary>Called once.</summary>
    public void Begin() => _running = RunAsync();

    /// <summary>Lets those who wait look again.</summary>
    public void Progressed() => _progress.Raise();

    /// <summary>Waits until a condition holds.</summary>
    /// <returns>False when the work is over before that.</returns>
    /// <exception cref="ZooKeeperException">The work has failed in a way that a repetition would not help.</exception>
    public async Task<bool> WaitForAsync(Func<bool> condition, CancellationToken cancellationToken)
    {
        cancellationToken.ThrowIfCancellationRequested(); // the work runs beside the caller, and may be done already
        var holds = false;
        await _progress.WaitForAsync(() => (holds = condition()) || _isOver, cancellationToken).ConfigureAwait(false);
        if (!holds)
            _failure?.Throw();
        return holds;
    }

    /// <summary>Stops the work.</summary>
    public async ValueTask DisposeAsync()
    {
        await _sessions.Options.Scheduler.CancelAsync(_stop).ConfigureAwait(false);
        await _running.ConfigureAwait(false);
    }

    private async Task RunAsync()
    {
        await _sessions.Options.Scheduler.YieldAsync().ConfigureAwait(false);
        try
        {
            while (!IsStopped)
                await RunOnceAsync().ConfigureAwait(false);
        }
        catch (Exception e) when (e is ObjectDisposedException || (e is OperationCanceledException && IsStopped))
        {
            // Stopped; or no session comes any more, because their keeper was closed.
        }
        catch (Exception e)
        {
            _failure = ExceptionDispatchInfo.Capture(e);
        }
        _isOver = true;
        Progressed();
    }

    private async Task RunOnceAsync()
    {
        try
        {
            await _work(await _sessions.GetAsync(_stop.Token).ConfigureAwait(false), _stop.Token).ConfigureAwait(false);
        }
        catch (ZooKeeperException e) when (e.Error == ZooKeeperError.SessionExpired)
        {
            // Goes on with the next session.
        }
        catch (ZooKeeperException e) when (e.IsTransient)
        {
            await _sessions.Options.Scheduler.DelayAsync(s_pause, _sessions.Options.Time, _stop.Token).ConfigureAwait(false);
        }
    }
}
