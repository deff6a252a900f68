using Daybook.Core.Common;

namespace Daybook.Core.Log;

/// <summary>Reads the items of one entry of a run that is sorted by key. Each key is stored as the length that it shares with the one
/// before, and its rest.</summary>
internal struct KeyedBlock(ReadOnlyMemory<byte> items)
{
    private int _position;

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
