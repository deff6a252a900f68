namespace Daybook.Servers.Histories;

/// <summary>
/// A call whose start a consistency test has recorded. Use it to record how the call ended; until then, its outcome is unknown.
/// </summary>
/// <typeparam name="TCall">The request type.</typeparam>
/// <typeparam name="TReturn">The response type.</typeparam>
public readonly record struct PendingOperation<TCall, TReturn>
{
    private readonly HistoryRecorder<TCall, TReturn> _recorder;
    private readonly int _index;

    internal PendingOperation(HistoryRecorder<TCall, TReturn> recorder, int index) => (_recorder, _index) = (recorder, index);

    /// <summary>
    /// Records how a call in a consistency test ended, after its response arrives. A call with an unknown outcome counts as still running.
    /// </summary>
    /// <exception cref="InvalidOperationException">It was completed before.</exception>
    public void Complete(Observed<TReturn> seen) => _recorder.Complete(_index, seen);

    /// <summary>Records that the operation took effect and returned a result.</summary>
    public void Ok(TReturn answer) => Complete(Observed.Ok(answer));

    /// <summary>Records that the operation did not take effect and never will.</summary>
    public void Fail() => Complete(Observed.Fail<TReturn>());
}
