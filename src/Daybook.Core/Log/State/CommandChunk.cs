using System.Runtime.CompilerServices;
using Daybook.Core.Common;

namespace Daybook.Core.Log;

/// <summary>
/// Consecutive commands of a <see cref="CommandWindow"/>, in 20 bytes each. Their records are close together, so a location is kept as its
/// distance in entries from the first one, and its byte. The few that do not fit, as after a change of ledger, are kept whole.
/// </summary>
internal sealed class CommandChunk
{
    public const int Places = 128;
    public const int BytesPerPlace = 20;

    private const int ByteBits = 22;
    private const uint ByteMask = (1u << ByteBits) - 1;
    private const uint MostEntries = uint.MaxValue >> ByteBits;
    private const uint Whole = uint.MaxValue;

    private Location _first;
    private Location[]? _whole;
    private Column<uint> _packed;
    private Column<Guid> _ids;

    public Guid IdAt(int place) => _ids[place];

    public Location LocationAt(int place) => _packed[place] is var packed && packed != Whole
        ? new Location(_first.Ledger, _first.Entry + (packed >> ByteBits), (int)(packed & ByteMask))
        : _whole![place];

    /// <summary>Places are set in order. Setting the first one empties the chunk.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public void Set(int place, Guid id, Location location)
    {
        if (place == 0)
            (_first, _whole) = (location, null);
        _ids[place] = id;
        var entries = unchecked(location.Entry - _first.Entry);
        _packed[place] = location.Ledger.Value == _first.Ledger.Value && entries < MostEntries && location.Byte is >= 0 and <= (int)ByteMask
            ? entries << ByteBits | (uint)location.Byte
            : KeepWhole(place, location);
    }

    private uint KeepWhole(int place, Location location)
    {
        (_whole ??= new Location[Places])[place] = location;
        return Whole;
    }

    [InlineArray(Places)]
    private struct Column<T>
    {
        private T _element;
    }
}
