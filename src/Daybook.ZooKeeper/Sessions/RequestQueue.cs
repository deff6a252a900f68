using System.Diagnostics.CodeAnalysis;
using Daybook.Scheduling;
using Daybook.ZooKeeper.Wire;

namespace Daybook.ZooKeeper.Sessions;

/// <summary>
/// Requests that wait to be sent, and those sent that wait for their reply, which comes in the same order (invariant C5). What waits to be
/// sent outlives a connection; what was sent does not.
/// </summary>
internal sealed class RequestQueue(Scheduler scheduler)
{
    private const int LargeBytes = 256 * 1024;
    private readonly Queue<Request> _waiting = [];
    private readonly Queue<Request> _sent = [];
    private readonly Lock _lock = new();
    private ZooKeeperException? _ended;
    private int _lastXid;

    /// <summary>Raised when something waits to be sent after nothing did.</summary>
    public Signal Filled { get; } = new(scheduler);

    public bool IsEmpty
    {
        get
        {
            lock (_lock)
                return _waiting.Count == 0;
        }
    }

    public void Add(Request request)
    {
        bool isFirst;
        lock (_lock)
        {
            isFirst = _ended is null && _waiting.Count == 0;
            if (_ended is null)
                _waiting.Enqueue(request);
        }
        if (isFirst)
            Filled.Raise();
        else if (_ended is { } ended)
            request.Fail(Over(request, ended, wasSent: false));
    }

    /// <summary>Takes the next one to send.</summary>
    public bool TryTake([NotNullWhen(true)] out Request? request)
    {
        lock (_lock)
            return _waiting.TryDequeue(out request);
    }

    /// <summary>Numbers a request and keeps it for its reply.</summary>
    public void Sending(Request request)
    {
        lock (_lock)
        {
            request.Xid = _lastXid = _lastXid == int.MaxValue ? 1 : _lastXid + 1;
            _sent.Enqueue(request);
        }
    }

    /// <summary>The request a reply is to.</summary>
    /// <exception cref="MalformedFrameException">It is to another: client and server no longer agree (invariant C11).</exception>
    public Request Replied(int xid)
    {
        if (!TryTakeSent(out var request))
            throw new MalformedFrameException($"Received a reply to request {xid}, but no request is in flight.");
        if (request.Xid == xid)
            return request;
        // It is answered by nobody now, like those behind it.
        request.Fail(Lost(request, "the server answered out of order"));
        throw new MalformedFrameException($"Received a reply to request {xid}, but expected a reply to request {request.Xid}.");
    }

    /// <summary>The connection is gone: nobody will answer what was sent.</summary>
    public void FailSent(string reason)
    {
        while (TryTakeSent(out var request))
            request.Fail(Lost(request, reason));
    }

    /// <summary>The session is over: nothing that waits or comes is ever sent (invariant C4).</summary>
    public void End(ZooKeeperException why)
    {
        lock (_lock)
            _ended = why;
        while (TryTakeSent(out var sent))
            sent.Fail(Over(sent, why, wasSent: true));
        while (TryTake(out var unsent))
            unsent.Fail(Over(unsent, why, wasSent: false));
    }

    private bool TryTakeSent([NotNullWhen(true)] out Request? request)
    {
        lock (_lock)
            return _sent.TryDequeue(out request);
    }

    private static ZooKeeperException Over(Request request, ZooKeeperException why, bool wasSent) =>
        new(why.Error, request.Path, why.Message, isOutcomeUnknown: wasSent, why);

    private static ZooKeeperException Lost(Request request, string reason) => new(
        ZooKeeperError.ConnectionLoss, request.Path,
        $"The connection broke before {request.Operation} was answered: {reason}{Suspicion(request)}",
        isOutcomeUnknown: true);

    private static string Suspicion(Request request) => request.Body.Length < LargeBytes
        ? ""
        : $" The request has {request.Body.Length} bytes; a server closes the connection if a request exceeds its jute.maxbuffer, " +
          "1,048,575 by default.";
}
