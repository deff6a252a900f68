namespace Daybook.Core.Common;

/// <summary>Reads and writes a list as its count, followed by its items.</summary>
internal static class CountedLists
{
    public delegate T ItemReader<out T>(ref RecordDecoder decoder);

    /// <remarks><c>leastBytes</c> is the smallest size of an item, which exposes a damaged count.</remarks>
    public static T[] ReadList<T>(this ref RecordDecoder decoder, int leastBytes, ItemReader<T> read)
    {
        var items = new T[decoder.ReadCountOf(leastBytes)];
        for (var i = 0; i < items.Length; i++)
            items[i] = read(ref decoder);
        return items;
    }

    public static void WriteList<T>(this RecordEncoder encoder, IReadOnlyCollection<T> items, Action<RecordEncoder, T> write)
    {
        encoder.WriteVarint(items.Count);
        foreach (var item in items)
            write(encoder, item);
    }
}
