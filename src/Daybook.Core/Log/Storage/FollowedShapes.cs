using Daybook.Coordination;
using Daybook.Core.Model;
using Daybook.Scheduling;

namespace Daybook.Core.Log;

/// <summary>The shapes of a book, including those of releases that started after this process. Concurrent callers share a read.</summary>
internal sealed class FollowedShapes(ICoordinator coordinator, Scheduler scheduler)
{
    private readonly AsyncLock _reading = new(scheduler);
    private ShapeRecords _records = new([], 0);
    private long _calls;

    /// <summary>The number of calls that had begun before the last successful read.</summary>
    private long _answered;

    /// <summary>All shapes that were recorded before the call, oldest first. The list is the same instance until one is added.</summary>
    public async ValueTask<IReadOnlyList<RecordedShape>> ReadAsync(CancellationToken cancellationToken)
    {
        var call = Interlocked.Increment(ref _calls);
        using var turn = await _reading.EnterAsync(cancellationToken).ConfigureAwait(false);
        if (call > _answered)
        {
            var waiting = Interlocked.Read(ref _calls);
            _records = await _records.RefreshAsync(coordinator, cancellationToken).ConfigureAwait(false);
            _answered = waiting;
        }
        return _records.Shapes;
    }
}
