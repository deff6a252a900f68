using System.Diagnostics.CodeAnalysis;
using System.Globalization;
using System.Text;
using Daybook.Core.Consumers;

namespace Daybook;

/// <summary>A bookmark from which you can resume reading a book's transactions. It can be saved as text and parsed later.</summary>
/// <remarks>
/// It contains the book's id and an offset for each partition. It also lists the earlier records whose transactions have not been delivered
/// yet. A checksum at its end reveals text that was cut short or changed.
/// </remarks>
public sealed class TransactionPosition : IEquatable<TransactionPosition>
{
    private const string Format = "t1";
    private const int ChecksumLength = 9;

    private readonly long[] _next;
    private readonly long[][] _held; // ascending, and below _next

    private TransactionPosition(Guid book, long[] next, long[][] held) => (Book, _next, _held) = (book, next, held);

    internal Guid Book { get; }

    internal int Partitions => _next.Length;

    /// <summary>Parses a position that <see cref="ToString"/> formatted.</summary>
    /// <exception cref="DaybookException"><see cref="ErrorCode.InvalidArgument"/>: the text is not such a position.</exception>
    public static TransactionPosition Parse(string text)
    {
        if (text is not { Length: > ChecksumLength } || WithChecksum(text[..^ChecksumLength]) != text
            || text[..^ChecksumLength].Split('-') is not [Format, var id, _, ..] parts || !Guid.TryParseExact(id, "N", out var book))
            throw Malformed(text);
        var (next, held) = (new long[parts.Length - 2], new long[parts.Length - 2][]);
        for (var i = 0; i < next.Length; i++)
        {
            var numbers = Array.ConvertAll(parts[i + 2].Split('.'), number =>
                long.TryParse(number, NumberStyles.None, CultureInfo.InvariantCulture, out var value) ? value : throw Malformed(text));
            var offset = next[i] = numbers[0];
            held[i] = new long[numbers.Length - 1];
            for (var k = 1; k < numbers.Length; k++)
                held[i][^k] = offset -= numbers[k] > 0 && numbers[k] <= offset ? numbers[k] : throw Malformed(text);
        }
        return new TransactionPosition(book, next, held);
    }

    /// <summary>
    /// Returns a saved position's text with the old book id replaced by the new one. Storage providers call it when a book gets a new id
    /// because its database was restored to an earlier state.
    /// </summary>
    /// <remarks>
    /// The position must have been rolled back together with the book. Text that is damaged or belongs to another book is returned
    /// unchanged.
    /// </remarks>
    [Experimental("DAYBOOK900")]
    public static string Relabel(string text, Guid former, Guid book) =>
        text?.Split(':') is [var view, var position] ? $"{view}:{Relabel(position, former, book)}"
        : text is { Length: > ChecksumLength } && text[..^ChecksumLength] is var body && WithChecksum(body) == text
            ? WithChecksum(body.Replace($"{former:N}", $"{book:N}", StringComparison.Ordinal))
            : text!;

    /// <summary>
    /// Returns whether a reader that has reached this position has already received all of a command's events. Pass the
    /// <paramref name="position"/> that sending the command returned.
    /// </summary>
    /// <param name="position">From <see cref="Outcome.Accepted.Position"/>, in the same book.</param>
    public bool Covers(Position position) => (uint)position.Partition.Value < (uint)Partitions
        && position.Offset.Value < _next[position.Partition.Value]
        && Array.BinarySearch(_held[position.Partition.Value], position.Offset.Value) < 0;

    /// <inheritdoc/>
    public bool Equals(TransactionPosition? other) => other is not null && ToString() == other.ToString();

    /// <inheritdoc/>
    public override bool Equals(object? obj) => Equals(obj as TransactionPosition);

    /// <inheritdoc/>
    public override int GetHashCode() => ToString().GetHashCode(StringComparison.Ordinal);

    /// <summary>Returns the position as URL-safe text that you can save and later pass to <c>Parse</c>.</summary>
    /// <remarks>The text has 44 characters, plus a few for each partition and each open transaction.</remarks>
    public override string ToString()
    {
        var text = new StringBuilder().Append(CultureInfo.InvariantCulture, $"{Format}-{Book:N}");
        for (var i = 0; i < Partitions; i++)
        {
            text.Append(CultureInfo.InvariantCulture, $"-{_next[i]}");
            for (var k = 1; k <= _held[i].Length; k++) // each as its distance from the offset before it
                text.Append(CultureInfo.InvariantCulture, $".{(k == 1 ? _next[i] : _held[i][^(k - 1)]) - _held[i][^k]}");
        }
        return WithChecksum(text.ToString());
    }

    internal static string WithChecksum(string text) =>
        string.Create(CultureInfo.InvariantCulture, $"{text}-{Crc32C.Compute(Encoding.UTF8.GetBytes(text)):x8}");

    /// <summary>A position that holds nothing.</summary>
    internal static TransactionPosition At(Guid book, IEnumerable<JournalOffset> offsets)
    {
        long[] next = [.. offsets.Select(offset => offset.Value)];
        return new TransactionPosition(book, next, Array.ConvertAll(next, _ => Array.Empty<long>()));
    }

    /// <summary>The first record of a partition that was not passed yet.</summary>
    internal JournalOffset NextOf(PartitionId partition) => new(_next[partition.Value]);

    /// <summary>The first record of a partition that a reader needs to continue. All events before it were delivered.</summary>
    internal JournalOffset LowestOf(PartitionId partition) => _held[partition.Value] is [var first, ..] ? new(first) : NextOf(partition);

    /// <summary>The position after some changes.</summary>
    internal TransactionPosition After(ReadOnlySpan<PositionChange> changes)
    {
        var (next, changed) = ((long[])_next.Clone(), new List<long>?[Partitions]);
        foreach (var (kind, (partition, offset)) in changes)
        {
            var i = partition.Value;
            if (kind == PositionChangeKind.Held && offset.Value >= next[i]) // a reader that resumes holds earlier ones again
                (changed[i] ??= [.. _held[i]]).Add(offset.Value);
            else if (kind == PositionChangeKind.Released && (changed[i] ??= [.. _held[i]]).BinarySearch(offset.Value) is >= 0 and var at)
                changed[i]!.RemoveAt(at);
            next[i] = Math.Max(next[i], offset.Value + 1);
        }
        return new TransactionPosition(Book, next, [.. changed.Select((held, i) => held?.ToArray() ?? _held[i])]);
    }

    private static DaybookException Malformed(string? text) => new(ErrorCode.InvalidArgument,
        $"'{(text?.Length > 80 ? text[..80] + "…" : text)}' is not a valid transaction position; pass what " +
        $"{nameof(TransactionPosition)}.{nameof(ToString)} returned, in full. A {nameof(BookPosition)} can point inside a transaction, " +
        "and cannot be used.");
}
