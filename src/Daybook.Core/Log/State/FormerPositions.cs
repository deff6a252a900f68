using System.Globalization;
using System.Text.Json;
using System.Text.Json.Serialization;
using Daybook.Coordination;

namespace Daybook.Core.Log;

/// <summary>
/// Where the positions of a book lie in the one that was made of it with another partition map. While the events were placed anew,
/// marks were set: all that was before a mark in a partition of the one is before it in those of the other.
/// </summary>
internal sealed record FormerPositions
{
    /// <summary>Under which the coordinator keeps them.</summary>
    public const string Key = BookKeys.Former;

    /// <summary>The most bytes that marks may take: the rest of the record has room beside them.</summary>
    private const int MostBytes = CoordinationKey.MaxValueBytes - 1024;

    /// <summary>The first mark and the last two, which <see cref="Find"/> needs however large they are.</summary>
    private const int LeastMarks = 3;

    /// <summary>The format of a record that only counts the records in which the positions are.</summary>
    private const int SplitFormat = 2;

    public int Format { get; init; } = 1;

    /// <summary>How many records below <see cref="Key"/> hold positions that are too large for one; otherwise 0.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public int Parts { get; init; }

    /// <summary>The id of the former book.</summary>
    public required Guid Book { get; init; }

    /// <summary>How many partitions it had.</summary>
    public required int Partitions { get; init; }

    /// <summary>Its placement rule; null if it had no groups.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Placement { get; init; }

    /// <summary>The rule of the present book; null if it has no groups.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? NewPlacement { get; init; }

    /// <summary>From the start to the end. Each has an offset in every partition of the former book,
    /// and then in every one of the present.</summary>
    public required IReadOnlyList<long[]> Marks { get; init; }

    /// <summary>The offset in each present partition from which a reaction continues, by its name. Only 0.1.0 wrote
    /// them; later releases write <see cref="ProgressRecords"/>.</summary>
    public IReadOnlyDictionary<string, long[]> Reactions { get; init; } = new Dictionary<string, long[]>();

    /// <summary>Reads them; null for a book that was not made of another.</summary>
    public static async ValueTask<FormerPositions?> ReadAsync(ICoordinator coordinator, CancellationToken cancellationToken)
    {
        if (await coordinator.ReadAsync(Key, cancellationToken).ConfigureAwait(false) is not { } record)
            return null;
        var found = Parse(record.Value.Span);
        if (found.Format == SplitFormat)
        {
            var whole = new List<byte>();
            for (var i = 0; i < found.Parts; i++)
                whole.AddRange((await coordinator.ReadAsync(PartKey(i), cancellationToken).ConfigureAwait(false) ?? throw Damaged())
                    .Value.Span);
            found = Parse([.. whole]);
        }
        return found.IsValid() ? found : throw Damaged();
    }

    /// <summary>Reads what <see cref="ToBytes"/> has written.</summary>
    public static FormerPositions FromJson(ReadOnlySpan<byte> json) =>
        Parse(json) is var found && found.IsValid() ? found : throw Damaged();

    /// <summary>The position of a reader that needs only one partition: it has nothing left to read in the others.</summary>
    public static BookPosition OnlyIn(BookPosition position, PartitionId partition) => new(position.Book, [.. position.Places.ToArray()
        .Select((place, i) => i == partition.Value ? place : new ReadPlace(new JournalOffset(long.MaxValue)))]);

    /// <summary>The partitions of the former book.</summary>
    public PartitionMap FormerMap() => new(Partitions, PlacementRule.FromStored(Placement));

    /// <summary>The offset after the records that re-partitioning placed in a partition of this book.</summary>
    public JournalOffset CopiedEndOf(PartitionId partition) => new(Marks[^1][Partitions + partition.Value]);

    /// <summary>Whether journals that end at these offsets have all records of the former book.</summary>
    public bool IsWithin(IReadOnlyList<long> ends) =>
        Marks[^1].Length == Partitions + ends.Count && ends.Index().All(end => end.Item >= Marks[^1][Partitions + end.Index]);

    /// <summary>For a copy whose journals end at some offsets. If it lacks records of the former book, a position of that book could pass
    /// offsets that other events get. It then keeps only where the placed records end.</summary>
    public FormerPositions UpTo(IReadOnlyList<long> ends) => IsWithin(ends) ? this : new FormerPositions
    {
        Book = Guid.Empty,
        Partitions = Partitions,
        Marks = [[.. Marks[^1][..Partitions], .. Marks[^1][Partitions..].Zip(ends, Math.Min)]],
    };

    /// <summary>Stores them in a new book: in one record, or in several if there are very many partitions or reactions.</summary>
    public async ValueTask WriteAsync(ICoordinator coordinator, CancellationToken cancellationToken)
    {
        var bytes = ToBytes();
        if (bytes.Length > CoordinationKey.MaxValueBytes)
        {
            var parts = bytes.Chunk(CoordinationKey.MaxValueBytes).ToArray();
            for (var i = 0; i < parts.Length; i++)
                await SettledWrite.WriteAsync(coordinator, PartKey(i), parts[i], null, cancellationToken).ConfigureAwait(false);
            bytes = new FormerPositions { Format = SplitFormat, Parts = parts.Length, Book = Book, Partitions = Partitions, Marks = [] }
                .ToBytes();
        }
        await SettledWrite.WriteAsync(coordinator, Key, bytes, null, cancellationToken).ConfigureAwait(false);
    }

    /// <summary>
    /// The latest position before which there is nothing that was not before the former one. Some events after it may have been before the
    /// former one, too: at most those between two marks, and none where the former one was at the end.
    /// </summary>
    /// <param name="former">A position of the former book.</param>
    /// <param name="book">The id of the present book.</param>
    /// <param name="floor">An offset in a present partition before which it has no event from a former position on. It is used where it is
    /// later than the mark.</param>
    public BookPosition Find(BookPosition former, Guid book, Func<Position, PartitionId, long>? floor = null)
    {
        var (old, present) = (FormerMap(), new PartitionMap(Marks[0].Length - Partitions, PlacementRule.FromStored(NewPlacement)));
        var places = new long[present.Count];
        Array.Fill(places, long.MaxValue);
        // Between the last two marks lie the transactions that re-partitioning completed. No reader of the former book has seen those.
        var marks = Marks is [.., var before, var last] && before.AsSpan(0, Partitions).SequenceEqual(last.AsSpan(0, Partitions))
            ? Marks.SkipLast(1) : Marks;
        for (var i = 0; i < Partitions; i++)
        {
            var mark = marks.Last(mark => mark == Marks[0] || mark[i] <= former.Places[i].Next.Value);
            foreach (var partition in old.Overlapping(new PartitionId(i), present))
            {
                var known = floor?.Invoke(new Position(new PartitionId(i), former.Places[i].Next), partition) ?? 0;
                places[partition.Value] = Math.Min(places[partition.Value], Math.Max(known, mark[Partitions + partition.Value]));
            }
        }
        return new BookPosition(book, Array.ConvertAll(places, place => new ReadPlace(new JournalOffset(place))));
    }

    /// <summary>Where a reaction goes on that has no checkpoint yet.</summary>
    /// <param name="reaction">Its name.</param>
    /// <param name="partition">A present partition.</param>
    /// <param name="takenOverAt">Where its owner began. After the first one the reaction has a checkpoint, or keeps none.</param>
    /// <returns>Null for one that the former book did not have.</returns>
    public JournalOffset? StartOf(string reaction, PartitionId partition, JournalOffset takenOverAt) =>
        Reactions.GetValueOrDefault(reaction) is { } places && takenOverAt == CopiedEndOf(partition)
            ? new JournalOffset(places[partition.Value]) : null;

    /// <summary>As a record, with as many marks as it can hold.</summary>
    public byte[] ToBytes()
    {
        var bytes = JsonSerializer.SerializeToUtf8Bytes(this, FormerPositionsJson.Default.FormerPositions);
        return bytes.Length <= MostBytes || Marks.Count <= LeastMarks ? bytes : (this with { Marks = Thin(Marks) }).ToBytes();
    }

    /// <summary>Without every other mark of the first half: most readers are near the end. The last two always stay.</summary>
    public static IReadOnlyList<long[]> Thin(IReadOnlyList<long[]> marks) =>
        [.. marks.Where((_, i) => i % 2 == 0 || i >= marks.Count - Math.Max(2, marks.Count / 2))];

    private static string PartKey(int number) => string.Create(CultureInfo.InvariantCulture, $"{Key}/{number}");

    private static FormerPositions Parse(ReadOnlySpan<byte> bytes)
    {
        try
        {
            var found = JsonSerializer.Deserialize(bytes, FormerPositionsJson.Default.FormerPositions) ?? throw Damaged();
            return found.Format <= SplitFormat ? found : throw new DaybookException(ErrorCode.NewerFormat,
                $"The coordination record '{Key}' has format {found.Format}; this version reads up to {SplitFormat}. Use the version " +
                "that wrote it, or a later one.");
        }
        catch (JsonException e)
        {
            throw Damaged(e);
        }
    }

    private bool IsValid() => this is { Format: 1, Partitions: > 0, Marks: [{ Length: var width }, ..], Reactions: not null }
        && width > Partitions && Marks.All(mark => mark?.Length == width) && Reactions.Values.All(at => at?.Length == width - Partitions);

    private static DaybookException Damaged(Exception? inner = null) => new(ErrorCode.Corrupted,
        $"The coordination record '{Key}' is damaged. Restore the book from a backup.", inner);
}

[JsonSourceGenerationOptions(PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase)]
[JsonSerializable(typeof(FormerPositions))]
internal sealed partial class FormerPositionsJson : JsonSerializerContext;
