using Daybook.Core.Common;

namespace Daybook.Core.Log;

/// <summary>A node of the tree above the items of a run that is sorted by key. It has a lower bound for each of some consecutive entries,
/// which hold items or other pages.</summary>
internal sealed class KeyPage
{
    private readonly byte[] _body;
    private readonly int[] _starts;
    private readonly int _first;

    public KeyPage(ReadOnlySpan<byte> body)
    {
        var decoder = new RecordDecoder(body);
        var starts = new List<int>();
        for (_first = decoder.ReadCount(); !decoder.AtEnd; decoder.ReadBytes())
            starts.Add(decoder.Position);
        (_body, _starts) = (body.ToArray(), [.. starts]);
    }

    /// <summary>The memory that it takes.</summary>
    public int Bytes => _body.Length + _starts.Length * sizeof(int);

    /// <summary>The entry that has a key, or would have it.</summary>
    public int EntryOf(ReadOnlySpan<byte> key)
    {
        var (low, high) = (0, _starts.Length - 1);
        while (low < high)
        {
            var middle = (low + high + 1) / 2;
            var bound = new RecordDecoder(_body.AsSpan(_starts[middle])).ReadBytes();
            (low, high) = bound.SequenceCompareTo(key) <= 0 ? (middle, high) : (low, middle - 1);
        }
        return _first + low;
    }
}
