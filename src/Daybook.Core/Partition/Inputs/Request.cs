using System.Threading.Tasks.Sources;

namespace Daybook.Core.Partition;

/// <summary>
/// A client's request. The machine sees a handle, which it names in its reply; the driver completes the promise behind it. Answered
/// once; later answers are dropped.
/// </summary>
internal abstract class Request : PartitionInput
{
    private static readonly object s_answered = new();

    /// <summary>The <see cref="AdmissionLimit"/> that counts it, if one does; <see cref="s_answered"/> once it is answered.</summary>
    private object? _admission;

    /// <summary>Counts as under way from now until it is answered.</summary>
    /// <exception cref="DaybookException"><see cref="ErrorCode.Overloaded"/>.</exception>
    public void Enter(AdmissionLimit admission)
    {
        admission.Enter();
        _admission = admission;
    }

    /// <summary>Completes the promise and runs what the client does next on this thread.</summary>
    /// <param name="answer">The answer, or the <see cref="DaybookException"/> that stands for it.</param>
    public void Answer(object? answer)
    {
        var admission = Interlocked.Exchange(ref _admission, s_answered);
        if (admission == s_answered)
            return;
        (admission as AdmissionLimit)?.Leave();
        Complete(answer);
    }

    protected abstract void Complete(object? answer);

    /// <summary>A copy that is not answered yet. A late answer to this request does not reach it.</summary>
    protected virtual Request Copy()
    {
        var copy = (Request)MemberwiseClone();
        (copy._admission, copy.Next) = (null, null);
        return copy;
    }
}

/// <summary>A request with the type of its answer.</summary>
internal abstract class Request<TAnswer> : Request, IValueTaskSource<TAnswer>
{
    private ManualResetValueTaskSourceCore<TAnswer> _core;

    public ValueTask<TAnswer> Task => new(this, _core.Version);

    /// <summary>Waits for the answer. A caller that stops waiting leaves the request where it is: it counts as under way until it is
    /// answered.</summary>
    public ValueTask<TAnswer> AnswerAsync(CancellationToken cancellationToken) =>
        cancellationToken.CanBeCanceled ? new(Task.AsTask().WaitAsync(cancellationToken)) : Task;

    protected override void Complete(object? answer)
    {
        if (answer is DaybookException error)
            _core.SetException(error);
        else
            _core.SetResult((TAnswer)answer!);
    }

    protected override Request Copy()
    {
        var copy = (Request<TAnswer>)base.Copy();
        copy._core = default;
        return copy;
    }

    TAnswer IValueTaskSource<TAnswer>.GetResult(short token) => _core.GetResult(token);

    ValueTaskSourceStatus IValueTaskSource<TAnswer>.GetStatus(short token) => _core.GetStatus(token);

    void IValueTaskSource<TAnswer>.OnCompleted(
        Action<object?> continuation, object? state, short token, ValueTaskSourceOnCompletedFlags flags) =>
        _core.OnCompleted(continuation, state, token, flags);
}
