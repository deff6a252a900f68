using System.Buffers.Binary;
using Daybook.Core.Common;

namespace Daybook.Core.Log;

/// <summary>
/// The format in an entry's frame. Formats up to 9 are numbers, each of which implies the features of those before it. Format 10 is the
/// last number: it is followed by the set of features that the entry uses.
/// </summary>
/// <param name="Number">The number in the frame.</param>
/// <param name="Features">What a reader must understand.</param>
internal readonly record struct EntryFormat(byte Number, EntryFeatures Features)
{
    public const byte Last = 10;

    /// <summary>The features that also have a number. This set is closed.</summary>
    private const EntryFeatures Numbered = EntryFeatures.Sparse | Format8;

    /// <summary>The features that this release can read.</summary>
    private const EntryFeatures Known =
        Numbered | EntryFeatures.Resized | EntryFeatures.Removed | EntryFeatures.Sequenced | EntryFeatures.Claims;

    private const EntryFeatures Format4 = EntryFeatures.Headers | EntryFeatures.Results;
    private const EntryFeatures Format6 = Format4 | EntryFeatures.SealedValues;
    private const EntryFeatures Format8 = Format6 | EntryFeatures.Batches;

    /// <summary>The features that this release cannot read.</summary>
    public EntryFeatures Unknown => Features & ~Known;

    public bool IsSparse => (Features & EntryFeatures.Sparse) != 0;

    /// <summary>The format that a frame states.</summary>
    public static EntryFormat Of(ReadOnlySpan<byte> entry) =>
        entry[1] == Last ? new(Last, (EntryFeatures)BinaryPrimitives.ReadUInt16LittleEndian(entry[2..])) : Of(entry[1]);

    /// <summary>The features that a number alone may stand for.</summary>
    public static EntryFormat Of(byte number) => new(number, number switch
    {
        3 => EntryFeatures.Headers,
        4 => Format4,
        5 => Format4 | EntryFeatures.Sparse,
        6 => Format6,
        7 => Format6 | EntryFeatures.Sparse,
        8 => Format8,
        9 => Format8 | EntryFeatures.Sparse,
        Last => Known & ~(EntryFeatures.Sparse | EntryFeatures.Sequenced | EntryFeatures.Claims),
        _ => EntryFeatures.None,
    });

    /// <summary>The lowest number from 2 on that has all the features.</summary>
    public static EntryFormat Least(EntryFeatures features)
    {
        if ((features & ~Numbered) != 0)
            return new(Last, features);
        var whole = (features & EntryFeatures.Batches) != 0 ? 8
            : (features & EntryFeatures.SealedValues) != 0 ? 6
            : (features & (EntryFeatures.Results | EntryFeatures.Sparse)) != 0 ? 4
            : (features & EntryFeatures.Headers) != 0 ? 3 : 2;
        return Of((byte)((features & EntryFeatures.Sparse) != 0 ? whole + 1 : whole));
    }

    /// <summary>The format of the same entry with other features.</summary>
    public EntryFormat With(EntryFeatures features) => Number == Last ? new(Last, features) : Least(features);

    /// <summary>Writes bytes 1 to 3 of a frame.</summary>
    public void Write(Span<byte> entry)
    {
        entry[1] = Number;
        BinaryPrimitives.WriteUInt16LittleEndian(entry[2..], Number == Last ? (ushort)Features : default);
    }
}
