using Daybook.Scheduling;

namespace Daybook.Core.Model;

/// <summary>
/// Ends the wait for a fold of stored events whose user code does not return (invariant J7). The thread is left behind, and finds out about
/// it should the code ever return. One watch serves one fold.
/// </summary>
internal sealed class FoldWatch(Scheduler scheduler, TimeSpan limit)
{
    private readonly HandlerWatch _watch = new();
    private readonly Promise<object?> _end = new(scheduler);
    private object? _at;

    /// <summary>Folds beside the caller, and waits until that ends or its user code has run for too long.</summary>
    /// <param name="scheduler">Runs the fold.</param>
    /// <param name="time">Measures how long user code runs.</param>
    /// <param name="limit">How long each piece of it may.</param>
    /// <param name="fold">Marks its user code by <see cref="Enter"/> and <see cref="Leave"/>.</param>
    /// <exception cref="DaybookException"><see cref="ErrorCode.HandlerFailed"/>: user code did not return; the message names the event or
    /// stream. And what the fold throws.</exception>
    [Unsupervised("The caller gets the result, the error, or a timeout.")]
    public static async Task<object?> RunAsync(
        Scheduler scheduler, TimeProvider time, TimeSpan limit, Func<FoldWatch, ValueTask<object?>> fold)
    {
        var watch = new FoldWatch(scheduler, limit);
        var timer = time.CreateTimer(_ => watch.EndIfStuck(), null, limit / 4, limit / 4);
        await using var disposing = timer.ConfigureAwait(false);
        _ = watch.RunAsync(fold);
        return await watch._end.Task.ConfigureAwait(false);
    }

    /// <summary>User code begins.</summary>
    /// <param name="at">The <see cref="RecordedEvent"/> that it is called for, or the name of the stream whose stored state it
    /// reads.</param>
    public void Enter(object at)
    {
        _at = at;
        _watch.Enter(null);
    }

    /// <summary>User code returned or threw.</summary>
    /// <exception cref="OwnershipLostException">Nobody waits for it any more.</exception>
    public void Leave() => _watch.Leave();

    private async Task RunAsync(Func<FoldWatch, ValueTask<object?>> fold)
    {
        // the caller may be the owner's thread, which must not wait for user code that nothing watches
        await scheduler.YieldAsync().ConfigureAwait(false);
        try
        {
            _end.TrySetResult(await fold(this).ConfigureAwait(false));
        }
        catch (Exception e)
        {
            _end.TrySetException(e);
        }
    }

    private void EndIfStuck()
    {
        if (!_watch.TakeIfStuck(limit, out _))
            return;
        var what = _at is RecordedEvent e ? $"Event {e.Version} ('{e.Type}') of stream '{e.Stream}' cannot be folded"
            : $"The stored state of stream '{_at}' cannot be read";
        _end.TrySetException(new DaybookException(ErrorCode.HandlerFailed,
            $"{what}: its code, or the serializer, did not return within {limit.TotalSeconds} s (option HandlerTimeout)."));
    }
}
