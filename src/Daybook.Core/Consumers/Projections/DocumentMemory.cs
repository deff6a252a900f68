namespace Daybook.Projections;

/// <summary>Limits the events of one write, so that the documents which they change fit into memory, and it is short.</summary>
/// <param name="writer">Predicts the size of its documents, if it can.</param>
/// <param name="holder">Whose documents they are.</param>
internal sealed class DocumentMemory(IProjectionWriter writer, MemoryHolder holder)
{
    private const int LeastEvents = 8;
    private const long LeastBytes = 512 << 10;

    /// <inheritdoc cref="DocumentWeight.BytesPerEvent"/>
    public long BytesPerEvent => (writer as IGroupedWriter)?.Weight?.BytesPerEvent ?? 0;

    /// <summary>How many of some events one write can have now.</summary>
    public int Fitting(int events) => (int)Math.Min(
        Math.Min(events, (writer as IGroupedWriter)?.MaxEvents ?? events),
        BytesPerEvent is > 0 and var each ? Math.Max(LeastEvents, holder.Share.Offer(LeastBytes, holder.Share.Size / 8) / each) : events);

    /// <summary>Never waits, because the caller holds a batch.</summary>
    /// <returns>Null if the documents are small.</returns>
    public MemoryGrant? Take(int events) => (BytesPerEvent * events) is > 0 and var bytes ? holder.Take(bytes, bytes) : null;
}
