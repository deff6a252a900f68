namespace Bank.Cluster;

/// <summary>A silo as the table shows it.</summary>
internal sealed class Silo(int number)
{
    private readonly TaskCompletionSource _joined = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private ChildProcess _process = null!;
    private IReadOnlyDictionary<int, long> _owned = new Dictionary<int, long>();

    /// <summary>Counts up from 1; a silo that has ended keeps its number.</summary>
    public int Number => number;

    /// <summary>The epoch of each partition that the silo believes to own. Another silo may have a newer one.</summary>
    public IReadOnlyDictionary<int, long> Owned => _process.ExitCode is null ? Volatile.Read(ref _owned) : new Dictionary<int, long>();

    public bool IsFrozen { get; private set; }

    /// <summary>Starts the process.</summary>
    public async Task<ChildProcess> StartAsync(ClusterStore store) =>
        _process = await BuiltProgram.StartAsync("Bank", ["silo", .. store.Arguments], OnLine);

    /// <summary>Waits until the silo is a member of the cluster.</summary>
    public Task JoinedAsync(CancellationToken cancellationToken) => _process.UntilAsync(_joined.Task, cancellationToken);

    /// <summary>Sends a signal to the process.</summary>
    public void Send(ChildSignal signal)
    {
        _process.Send(signal);
        if (signal is ChildSignal.Stop or ChildSignal.Continue)
            IsFrozen = signal == ChildSignal.Stop;
    }

    /// <summary>The number of the silo, its process and its state.</summary>
    public override string ToString() => ClusterTable.Title(number, _process.Id, State);

    private string State => _process.ExitCode is { } code ? $"ended {code}"
        : IsFrozen ? "frozen" : _joined.Task.IsCompleted ? "runs" : "starts";

    private void OnLine(string line)
    {
        if (OwnedPartitions.Read(line) is not { } owned)
            return;
        Volatile.Write(ref _owned, owned);
        _joined.TrySetResult();
    }
}
