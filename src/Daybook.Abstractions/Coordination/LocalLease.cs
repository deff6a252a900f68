namespace Daybook.Coordination;

/// <summary>A lease within one process: valid until it is released or expires.</summary>
internal sealed class LocalLease(string name, Epoch epoch, Action<LocalLease> release) : ILease
{
    private readonly CancellationTokenSource _lost = new();

    public string Name => name;

    public Epoch Epoch => epoch;

    public bool IsValid => !_lost.IsCancellationRequested;

    public CancellationToken Lost => _lost.Token;

    public void Lose() => _lost.Cancel();

    public ValueTask DisposeAsync()
    {
        Lose();
        release(this);
        return ValueTask.CompletedTask;
    }
}
