namespace Daybook.Testing.Histories;

/// <summary>
/// A test client that makes one call at a time and records it in a history. Use a separate instance for each concurrent caller.
/// </summary>
/// <typeparam name="TCall">The request type.</typeparam>
/// <typeparam name="TReturn">The response type.</typeparam>
public sealed class HistoryClient<TCall, TReturn>
{
    private readonly HistoryRecorder<TCall, TReturn> _recorder;

    internal HistoryClient(HistoryRecorder<TCall, TReturn> recorder) => (_recorder, Process) = (recorder, recorder.NewProcess());

    /// <summary>The client id under which the next call is recorded in the history.</summary>
    public ProcessId Process { get; private set; }

    /// <summary>Executes <paramref name="call"/> and records its invocation and outcome.</summary>
    /// <remarks>
    /// An exception is recorded as an unknown outcome and rethrown. If an exception proves that nothing happened, catch it in
    /// <paramref name="send"/> and return <see cref="Completion.Fail"/>.
    /// </remarks>
    public async Task<Observed<TReturn>> RunAsync(
        TCall call, Func<TCall, CancellationToken, Task<Observed<TReturn>>> send, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(send);
        var seen = default(Observed<TReturn>);
        var pending = _recorder.Invoke(Process, call);
        try
        {
            seen = await send(call, cancellationToken).ConfigureAwait(false);
            return seen;
        }
        finally
        {
            pending.Complete(seen);
            if (seen.Completion == Completion.Info) Process = _recorder.NewProcess();
        }
    }
}
