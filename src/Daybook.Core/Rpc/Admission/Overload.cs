using Daybook.Core.Partition;

namespace Daybook.Core.Rpc;

/// <summary>
/// A period in which a queue sheds commands early. It ends when the queue is empty, or moves fast enough to have served the backlog that
/// began it. The current load cannot show that: callers whose commands are shed send the next ones sooner, and so keep the queue full.
/// </summary>
/// <param name="backlog">How many commands were waiting when one expired.</param>
/// <param name="timeout">How long a caller waits in all.</param>
/// <param name="began">The time.</param>
internal sealed class Overload(int backlog, TimeSpan timeout, Instant began)
{
    private Instant _countedSince = began;
    private int _sent;

    /// <summary>Counts a command that leaves the queue to be sent.</summary>
    /// <returns>Whether the overload is over.</returns>
    public bool EndsWithSend(Instant now)
    {
        _sent++;
        var elapsed = now.Since(_countedSince);
        if (elapsed < timeout / 4)
            return false;
        var capacity = _sent * (timeout * CommandDeadlines.UndecidedShare / elapsed);
        (_sent, _countedSince) = (0, now);
        return capacity >= backlog;
    }
}
