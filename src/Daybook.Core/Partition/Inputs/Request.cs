using System.Threading.Tasks.Sources;

namespace Daybook.Core.Partition;

/// <summary>
/// A client's request. The machine names it in a <see cref="Reply"/>, and the driver completes the client's task. Only the first reply
/// counts.
/// </summary>
internal abstract class Request : PartitionInput
{
    private AdmissionLimit? _admission;
    private ManualResetValueTaskSourceCore<bool> _completion;
    private int _isComplete;

    /// <summary>When its timeout began; set only for a command in a cluster.</summary>
    public Instant StartedAt { get; set; }

    public bool IsComplete => Volatile.Read(ref _isComplete) != 0;

    /// <summary>Which bound it counts against. It must not change while the request is in flight.</summary>
    protected virtual RequestClass Class => RequestClass.Engine;

    protected ref ManualResetValueTaskSourceCore<bool> Completion => ref _completion;

    /// <summary>Counts as in flight from now until it completes.</summary>
    /// <exception cref="DaybookException"><see cref="ErrorCode.Overloaded"/>.</exception>
    public void Enter(AdmissionLimit admission)
    {
        admission.Enter(Class);
        _admission = admission;
    }

    /// <summary>Completes the client's task with an error, and runs its continuation on this thread.</summary>
    public void Fail(DaybookException error) => Complete(error);

    /// <summary>Completes the client's task, and runs its continuation on this thread.</summary>
    /// <param name="error">Null to complete it with its response.</param>
    public void Complete(DaybookException? error)
    {
        if (Interlocked.Exchange(ref _isComplete, 1) != 0)
            return;
        _admission?.Leave(Class);
        if (error is not null)
        {
            _completion.SetException(error);
            return;
        }
        OnResponse();
        _completion.SetResult(true);
    }

    /// <summary>Called just before the client gets the response.</summary>
    protected virtual void OnResponse()
    {
    }

    /// <summary>A copy that has not completed. A late reply to this request does not reach it.</summary>
    protected Request Copy()
    {
        var copy = (Request)MemberwiseClone();
        (copy._admission, copy._completion, copy._isComplete, copy.Next) = (null, default, 0, null);
        return copy;
    }
}

/// <summary>A request with the type of its response.</summary>
internal abstract class Request<TResponse> : Request, IValueTaskSource<TResponse>
{
    /// <summary>What the client gets unless the reply has an error.</summary>
    public TResponse Response { get; private set; } = default!;

    public ValueTask<TResponse> Task => new(this, Completion.Version);

    /// <summary>Waits for the response. A caller that stops waiting does not withdraw the request: it counts as in flight until it
    /// completes.</summary>
    public ValueTask<TResponse> AnswerAsync(CancellationToken cancellationToken) =>
        cancellationToken.CanBeCanceled ? new(Task.AsTask().WaitAsync(cancellationToken)) : Task;

    /// <summary>Sets the response, which the client gets when the reply is delivered. No earlier reply may have left the machine.</summary>
    public Reply ReplyWith(TResponse response)
    {
        Response = response;
        return new Reply(this, null);
    }

    /// <summary>Completes the client's task with a response, and runs its continuation on this thread.</summary>
    public void Answer(TResponse response) => ReplyWith(response).Deliver();

    TResponse IValueTaskSource<TResponse>.GetResult(short token)
    {
        Completion.GetResult(token);
        return Response;
    }

    ValueTaskSourceStatus IValueTaskSource<TResponse>.GetStatus(short token) => Completion.GetStatus(token);

    void IValueTaskSource<TResponse>.OnCompleted(
        Action<object?> continuation, object? state, short token, ValueTaskSourceOnCompletedFlags flags) =>
        Completion.OnCompleted(continuation, state, token, flags);
}

/// <summary>Completes a request, with an error or with its <see cref="Request{TResponse}.Response"/>.</summary>
/// <param name="Request">The request.</param>
/// <param name="Error">Null only in a reply made by <see cref="Request{TResponse}.ReplyWith"/>.</param>
/// <param name="IsFromMemory">True when no append proves it: it counts only while the lease is valid (invariant F4).</param>
internal readonly record struct Reply(Request Request, DaybookException? Error, bool IsFromMemory = false)
{
    public void Deliver() => Request.Complete(Error);
}
