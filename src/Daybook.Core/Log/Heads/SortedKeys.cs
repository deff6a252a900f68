using System.Text;

namespace Daybook.Core.Log;

/// <summary>The keys of some heads in one buffer. Sorting the names themselves would miss the CPU's cache at each comparison.</summary>
internal sealed class SortedKeys : IDisposable
{
    private readonly byte[] _keys;
    private readonly int[] _starts;

    public SortedKeys(ReadOnlySpan<CapturedHead> heads)
    {
        _starts = BufferPool<int>.Instance.Rent(heads.Length + 1);
        _starts[0] = 0;
        Order = new(BufferPool<int>.Instance.Rent(heads.Length), 0, heads.Length);
        for (var i = 0; i < heads.Length; i++)
            (Order.Array![i], _starts[i + 1]) = (i, _starts[i] + Encoding.UTF8.GetByteCount(heads[i].Name));
        _keys = BufferPool<byte>.Instance.Rent(_starts[heads.Length]);
        for (var i = 0; i < heads.Length; i++)
            HeadKeys.OfHead(heads[i].Name, _keys.AsSpan(_starts[i]));
        Order.AsSpan().Sort((one, other) => this[one].SequenceCompareTo(this[other]));
    }

    /// <summary>The indexes of the heads, by key.</summary>
    public ArraySegment<int> Order { get; }

    public ReadOnlySpan<byte> this[int index] => _keys.AsSpan(_starts[index].._starts[index + 1]);

    public void Dispose()
    {
        BufferPool<byte>.Instance.Return(_keys);
        BufferPool<int>.Instance.Return(_starts);
        BufferPool<int>.Instance.Return(Order.Array!);
    }
}
