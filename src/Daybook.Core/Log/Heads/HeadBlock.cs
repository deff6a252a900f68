namespace Daybook.Core.Log;

/// <summary>The items of one entry in a run of heads.</summary>
internal sealed record HeadBlock(int Entry, ReadOnlyMemory<byte> Items)
{
    /// <returns>The default value if it does not have the stream.</returns>
    public StoredHead Find(ReadOnlySpan<byte> name) =>
        KeyedBlock.Find(Items.Span, name) is { } value ? StoredHead.Read(Items[value]) : default;
}
