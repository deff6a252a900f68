using System.Threading.Tasks.Sources;

namespace Daybook.Scheduling;

/// <summary>Queues the continuation of its only waiter when that arrives, so it cannot be over too early.</summary>
internal sealed class YieldSource(Scheduler scheduler, bool whenIdle) : IValueTaskSource, IThreadPoolWorkItem
{
    private Action<object?>? _continuation;
    private object? _state;
    private bool _isOver;

    public ValueTaskSourceStatus GetStatus(short token) => _isOver ? ValueTaskSourceStatus.Succeeded : ValueTaskSourceStatus.Pending;

    public void OnCompleted(Action<object?> continuation, object? state, short token, ValueTaskSourceOnCompletedFlags flags)
    {
        (_continuation, _state) = (continuation, state);
        if (whenIdle)
            scheduler.QueueWhenIdle(this);
        else
            scheduler.Queue(this);
    }

    public void Execute()
    {
        _isOver = true;
        _continuation!(_state);
    }

    public void GetResult(short token)
    {
    }
}
