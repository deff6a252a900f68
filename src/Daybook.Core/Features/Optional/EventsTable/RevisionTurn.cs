using Daybook.Jobs;
using Daybook.Scheduling;

namespace Daybook.Core.Features;

/// <summary>Lets either the background job or a removal revise the rows of a partition. The one that waits is never stuck: the one that
/// works reports that.</summary>
internal sealed class RevisionTurn(Scheduler scheduler)
{
    private readonly AsyncLock _turn = new(scheduler);

    public async ValueTask<IDisposable> EnterAsync(CancellationToken cancellationToken)
    {
        using var unwatched = Job.SuspendWatch();
        return await _turn.EnterAsync(cancellationToken).ConfigureAwait(false);
    }

    /// <summary>The holder calls it between the parts of its work. It rests only if nobody waits for the turn.</summary>
    public ValueTask PaceAsync(Func<CancellationToken, ValueTask> rest, CancellationToken cancellationToken)
    {
        Job.Heartbeat();
        return _turn.IsWanted ? default : rest(cancellationToken);
    }
}
