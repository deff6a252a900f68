namespace Daybook.Core.Operations;

/// <summary>The states that a release check has folded last. The older half is dropped when the newer one is full.</summary>
/// <param name="mostYoung">How many states make a half.</param>
internal sealed class RecentStates(int mostYoung)
{
    /// <summary>Bounds large states by the size of the events that were folded into a half.</summary>
    private const long MostYoungBytes = 32 << 20;

    private Dictionary<StreamId, (object? State, long Version)> _young = [];
    private Dictionary<StreamId, (object? State, long Version)> _old = [];
    private long _youngBytes;

    /// <summary>Removes a state and returns it; version 0 if it is not here.</summary>
    public (object? State, long Version) Take(StreamId stream) =>
        _young.Remove(stream, out var found) || _old.Remove(stream, out found) ? found : default;

    /// <summary>Keeps the state after an event.</summary>
    public void Add(RecordedEvent folded, object? state)
    {
        if (_young.Count >= mostYoung || _youngBytes >= MostYoungBytes)
            (_old, _young, _youngBytes) = (_young, [], 0);
        _young[folded.Stream] = (state, folded.Version.Value);
        _youngBytes += folded.Data.Length;
    }
}
