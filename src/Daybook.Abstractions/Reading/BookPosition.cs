using System.Globalization;

namespace Daybook;

/// <summary>
/// A bookmark from which you can resume reading all of a book's events. It can be saved as text and parsed later, and is valid only for the
/// book that it came from.
/// </summary>
public sealed class BookPosition : IEquatable<BookPosition>
{
    private readonly ReadPlace[] _places;

    internal BookPosition(Guid book, ReadPlace[] places) => (Book, _places) = (book, places);

    /// <summary>The oldest event that is kept, in any book. Use it to say that a new named subscription gets all events.</summary>
    public static BookPosition Beginning { get; } = new(Guid.Empty, [default]);

    internal Guid Book { get; }

    /// <summary>One for each partition.</summary>
    internal ReadOnlySpan<ReadPlace> Places => _places;

    /// <summary>Parses a position that <see cref="ToString"/> formatted.</summary>
    /// <exception cref="DaybookException"><see cref="ErrorCode.InvalidArgument"/>: the text is not a valid position.</exception>
    public static BookPosition Parse(string text)
    {
        var parts = (text ?? "").Split('-');
        var places = new ReadPlace[parts.Length - 1];
        var isValid = Guid.TryParseExact(parts[0], "N", out var book) && places.Length > 0;
        for (var i = 0; i < places.Length; i++)
            isValid &= ReadPlace.TryParse(parts[i + 1], out places[i]);
        return isValid ? new BookPosition(book, places) : throw new DaybookException(ErrorCode.InvalidArgument,
            $"'{(text?.Length > 80 ? text[..80] + "…" : text)}' is not a position of a book; pass " +
            $"what {nameof(BookPosition)}.{nameof(ToString)} returned.");
    }

    /// <summary>The same, but for one partition.</summary>
    internal BookPosition With(PartitionId partition, ReadPlace place)
    {
        var places = (ReadPlace[])_places.Clone();
        places[partition.Value] = place;
        return new BookPosition(Book, places);
    }

    /// <inheritdoc/>
    public bool Equals(BookPosition? other) => other is not null && Book == other.Book && Places.SequenceEqual(other.Places);

    /// <inheritdoc/>
    public override bool Equals(object? obj) => Equals(obj as BookPosition);

    /// <inheritdoc/>
    public override int GetHashCode() => ToString().GetHashCode(StringComparison.Ordinal);

    /// <summary>Returns the position as URL-safe text that you can save and later pass to <c>Parse</c>.</summary>
    /// <remarks>The text holds the book's id and each partition's offset: 33 characters, plus a few per partition.</remarks>
    public override string ToString() => $"{Book:N}-{string.Join('-', _places)}";
}

/// <summary>How far a partition was read.</summary>
/// <param name="Next">The record to read next.</param>
/// <param name="Seen">How many of its events were read before.</param>
internal readonly record struct ReadPlace(JournalOffset Next, int Seen = 0) : IComparable<ReadPlace>
{
    public static bool TryParse(string text, out ReadPlace place)
    {
        var (dot, seen) = (text.IndexOf('.', StringComparison.Ordinal), 0);
        var isValid = long.TryParse(dot < 0 ? text : text.AsSpan(0, dot), NumberStyles.None, CultureInfo.InvariantCulture, out var next)
            && (dot < 0 || int.TryParse(text.AsSpan(dot + 1), NumberStyles.None, CultureInfo.InvariantCulture, out seen));
        place = new ReadPlace(new JournalOffset(next), seen);
        return isValid;
    }

    public int CompareTo(ReadPlace other) => (Next.Value, Seen).CompareTo((other.Next.Value, other.Seen));

    public override string ToString() => Seen == 0 ? Next.ToString() : string.Create(CultureInfo.InvariantCulture, $"{Next}.{Seen}");
}
