namespace Daybook.Core.Partition;

/// <summary>Asks whether any of some streams is locked or has a transaction in flight. Only an owner that is sure of its lease responds,
/// once all that it has decided is durable.</summary>
internal sealed class StreamWorkRequest(Func<StreamId, bool> includes) : Request<bool>
{
    public bool Includes(StreamId stream) => includes(stream);
}
