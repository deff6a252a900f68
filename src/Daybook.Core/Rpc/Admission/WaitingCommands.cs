using Daybook.Core.Partition;

namespace Daybook.Core.Rpc;

/// <summary>A command that waits for room in a <see cref="SendWindow"/>.</summary>
internal sealed class WaitingCommand(WriteRequest command) : Request<WindowSlot>
{
    private volatile bool _isBeingReleased;

    public WriteRequest Command => command;

    /// <summary>Its place in the queue.</summary>
    public LinkedListNode<WaitingCommand>? Node { get; set; }

    /// <summary>Whether the window waits for <see cref="Release"/> to return.</summary>
    public bool IsBeingReleased => _isBeingReleased;

    protected override RequestClass Class => RequestClass.Application;

    /// <summary>Has it sent, on this thread.</summary>
    public void Release(WindowSlot slot)
    {
        _isBeingReleased = true;
        Answer(slot);
        _isBeingReleased = false;
    }
}

/// <summary>
/// The queue before a window, oldest first. A command may wait here for nearly all of its timeout, so that a burst is served. Once commands
/// expire although the partition keeps responding, the load is too high: while that <see cref="Overload"/> lasts, they wait only for a
/// tenth of it. Those that are sent then have time to finish, and the others fail early.
/// </summary>
internal sealed class WaitingCommands(TimeSpan timeout)
{
    private const double OverloadedShare = 0.1;

    private readonly LinkedList<WaitingCommand> _queue = [];
    private Instant _lastResponse;
    private Instant? _respondingSince;
    private Overload? _overload;
    private bool _isTimingOut;

    public int Count => _queue.Count;

    /// <summary>Whether commands expire although the partition keeps responding.</summary>
    public bool IsOverloaded => _overload is not null;

    public void Add(WaitingCommand waiting)
    {
        if (_queue.Count == 0)
            (_respondingSince, _overload, _isTimingOut) = (null, null, false);
        waiting.Node = _queue.AddLast(waiting);
    }

    /// <returns>False if it does not wait any more.</returns>
    public bool Remove(WaitingCommand waiting)
    {
        if (waiting.Node is not { List: not null } node)
            return false;
        _queue.Remove(node);
        return true;
    }

    public WaitingCommand? TakeOldest() => _queue.First?.Value is { } oldest && Remove(oldest) ? oldest : null;

    /// <summary>Notes that a command got its outcome.</summary>
    public void Responded(Instant now)
    {
        if (!IsResponding(now))
            _respondingSince = now;
        (_lastResponse, _isTimingOut) = (now, false);
    }

    /// <summary>Notes that a command that was sent got none.</summary>
    public void Failed(Instant startedAt, Instant now)
    {
        if (now.Since(startedAt) < timeout * CommandDeadlines.UndecidedShare)
            return;
        _isTimingOut = true;
        Expired(now);
    }

    /// <summary>Takes the oldest command if it has waited too long.</summary>
    public WaitingCommand? TakeExpired(Instant now)
    {
        if (_queue.First is not { } oldest
            || now.Since(oldest.Value.Command.StartedAt) < timeout * (IsOverloaded ? OverloadedShare : CommandDeadlines.UndecidedShare))
            return null;
        Expired(now);
        _queue.Remove(oldest);
        return oldest.Value;
    }

    /// <summary>
    /// Takes the next command to send. While commands time out, it skips those with less than half of their time left: they would soon
    /// give up their places, and leave the partition ever more work that nobody waits for.
    /// </summary>
    /// <param name="skips">Whether to skip the commands for a stream; null for none.</param>
    /// <param name="now">The time.</param>
    public WaitingCommand? Take(Func<StreamId, bool>? skips, Instant now)
    {
        for (var node = _queue.First; node is not null; node = node.Next)
        {
            var command = node.Value.Command;
            if (skips?.Invoke(command.First.Stream) == true || (_isTimingOut && now.Since(command.StartedAt) > timeout / 2))
                continue;
            _queue.Remove(node);
            if (_overload?.EndsWithSend(now) == true)
                _overload = null;
            return node.Value;
        }
        return null;
    }

    private void Expired(Instant now)
    {
        if (IsResponding(now) && now.Since(_respondingSince!.Value) >= timeout / 2)
            _overload ??= new Overload(_queue.Count, timeout, now);
    }

    private bool IsResponding(Instant now) => _respondingSince is not null && now.Since(_lastResponse) < timeout / 2;
}
