namespace Daybook.Core.Partition;

/// <summary>An <see cref="InspectRequest{T}"/> of any type.</summary>
internal interface IInspection
{
    void Run(PartitionInspector partition, Outbox outbox);
}

/// <summary>An operator's query, answered within the owner's turn. It describes this owner only, so it waits for no append.</summary>
/// <param name="inspect">Must be quick, must not throw, and must copy what it returns.</param>
internal sealed class InspectRequest<T>(Func<PartitionInspector, T> inspect) : Request<T>, IInspection
{
    public void Run(PartitionInspector partition, Outbox outbox) => outbox.Reply(this, inspect(partition));
}
