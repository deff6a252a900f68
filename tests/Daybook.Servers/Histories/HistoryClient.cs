namespace Daybook.Servers.Histories;

/// <summary>
/// A test client that records each call and its result, so that the test can check them for consistency afterward. It makes one call at a
/// time, so use one instance per concurrent caller.
/// </summary>
/// <typeparam name="TCall">The request type.</typeparam>
/// <typeparam name="TReturn">The response type.</typeparam>
public sealed class HistoryClient<TCall, TReturn>
{
    private readonly HistoryRecorder<TCall, TReturn> _recorder;

    internal HistoryClient(HistoryRecorder<TCall, TReturn> recorder) => (_recorder, Process) = (recorder, recorder.NewProcess());

    /// <summary>
    /// The id that identifies this test client in the recorded calls. It changes after a call whose outcome is unknown, because that call
    /// may still be running.
    /// </summary>
    public ProcessId Process { get; private set; }

    /// <summary>
    /// Sends a request to the system under test through the given function, and records its start, end and outcome for a later consistency
    /// check.
    /// </summary>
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
