namespace Daybook.Servers.Histories;

/// <summary>
/// Records the requests and responses of concurrent clients in a test, so that you can check them for consistency afterward. It is
/// thread-safe.
/// </summary>
/// <remarks>
/// An invocation is recorded before its request is sent, and a completion after its response arrives, so the recorded order never
/// contradicts real time.
/// </remarks>
/// <typeparam name="TCall">The request type.</typeparam>
/// <typeparam name="TReturn">The response type.</typeparam>
public sealed class HistoryRecorder<TCall, TReturn>
{
    private readonly Lock _gate = new();
    private readonly List<Operation<TCall, TReturn>> _operations = [];
    private readonly HashSet<ProcessId> _busy = [];
    private int _processes;
    private long _ticks;

    /// <summary>Returns a new id for one test client. Pass it to <c>Invoke</c> to record that client's calls.</summary>
    public ProcessId NewProcess()
    {
        lock (_gate) return new ProcessId(_processes++);
    }

    /// <summary>Creates a test client whose calls are recorded in this history.</summary>
    /// <remarks>The client switches to a new process id after each unknown outcome.</remarks>
    public HistoryClient<TCall, TReturn> NewClient() => new(this);

    /// <summary>
    /// Records the start of a call in the test history. Call it before sending the request, then record the outcome on the returned object.
    /// </summary>
    /// <exception cref="InvalidOperationException">The process has an operation open, or one that ended with an unknown
    /// outcome.</exception>
    public PendingOperation<TCall, TReturn> Invoke(ProcessId process, TCall call)
    {
        lock (_gate)
        {
            if (!_busy.Add(process)) throw new InvalidOperationException($"Process {process} has an operation whose outcome is not known.");
            _processes = Math.Max(_processes, process.Value + 1);
            var index = _operations.Count;
            _operations.Add(new(index, process, call, Completion.Info, default, Tick(), LogicalTime.Never));
            return new PendingOperation<TCall, TReturn>(this, index);
        }
    }

    /// <summary>
    /// Returns a snapshot of the calls recorded so far. Calls that have not completed are listed with an unknown outcome.
    /// </summary>
    public History<TCall, TReturn> ToHistory()
    {
        lock (_gate) return new History<TCall, TReturn>(_operations);
    }

    internal void Complete(int index, Observed<TReturn> seen)
    {
        lock (_gate)
        {
            var open = _operations[index];
            if (open.Completed != LogicalTime.Never) throw new InvalidOperationException($"Operation {open} is already completed.");
            if (seen.Completion == Completion.Info) return;
            _operations[index] = open with { Completion = seen.Completion, Return = seen.Return, Completed = Tick() };
            _busy.Remove(open.Process);
        }
    }

    private LogicalTime Tick() => new(_ticks++);
}
