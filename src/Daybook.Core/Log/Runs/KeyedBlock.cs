using Daybook.Core.Common;

namespace Daybook.Core.Log;

/// <summary>Reads the items of one entry of a run that is sorted by key. Each key is stored as the length that it shares with the one
/// before, and its rest.</summary>
internal struct KeyedBlock(ReadOnlyMemory<byte> items)
{
    private int _position;

    /// <summary>Where the value of a key is; null if there is none. It compares only the keys that share as much with the key before them
    /// as that has in common with the wanted one: those that share more are still less, and those that share less are greater.</summary>
    public static Range? Find(ReadOnlySpan<byte> items, ReadOnlySpan<byte> key)
    {
        var matched = 0;
        for (var decoder = new RecordDecoder(items); !decoder.AtEnd;)
        {
            var shared = decoder.ReadCount();
            var rest = decoder.ReadBytes();
            var valueBytes = decoder.ReadBytes().Length;
            if (shared > matched)
                continue;
            var order = shared < matched ? 1 : rest.SequenceCompareTo(key[matched..]);
            if (order >= 0)
                return order == 0 ? (decoder.Position - valueBytes)..decoder.Position : null;
            matched += rest.CommonPrefixLength(key[matched..]);
        }
        return null;
    }

    /// <param name="key">Has the previous key, and gets the next.</param>
    /// <param name="length">The length of that key.</param>
    /// <param name="value">Its value.</param>
    public bool TryRead(Span<byte> key, out int length, out ReadOnlyMemory<byte> value)
    {
        (length, value) = (0, default);
        if (_position == items.Length)
            return false;
        var decoder = new RecordDecoder(items.Span[_position..]);
        var shared = decoder.ReadCount();
        var rest = decoder.ReadBytes();
        rest.CopyTo(key[shared..]);
        var bytes = decoder.ReadBytes().Length;
        _position += decoder.Position;
        (length, value) = (shared + rest.Length, items.Slice(_position - bytes, bytes));
        return true;
    }
}
