using System.Globalization;
using System.Text.Json;
using System.Text.Json.Serialization;
using Daybook.Coordination;
using Daybook.Ledgers;
using Daybook.Scheduling;

namespace Daybook.Core.Log;

/// <summary>
/// The content of a backup: the coordination records of a book as they would be if it had ended at a cut, with an offload record for the
/// copy of each ledger. Its JSON is described in docs/reference/storage.md.
/// </summary>
internal sealed record BookImage
{
    /// <summary>The book that was backed up.</summary>
    public required Guid Book { get; init; }

    /// <summary>When the cut was made.</summary>
    public required DateTimeOffset Taken { get; init; }

    /// <summary>The offset after the last record, for each partition.</summary>
    public required IReadOnlyList<long> Ends { get; init; }

    /// <summary>The book's placement rule; null if it has no groups.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Placement { get; init; }

    /// <summary>The ledgers that the cut went through: the last entry of their copies may lack records.</summary>
    public required IReadOnlyList<long> CutLedgers { get; init; }

    /// <summary>The manifests, the offload records and the carried records, by key.</summary>
    public required IReadOnlyDictionary<string, JsonElement> Records { get; init; }

    [JsonIgnore]
    public BookPosition Position => PositionAt(Book, Ends);

    public static BookPosition PositionAt(Guid book, IEnumerable<long> ends) =>
        new(book, [.. ends.Select(end => new ReadPlace(new JournalOffset(end)))]);

    /// <summary>The id under which a book's images are stored. Writes nothing to the book.</summary>
    /// <exception cref="DaybookException">There is no book, it was moved elsewhere, or its restore was interrupted.</exception>
    public static async ValueTask<Guid> IdOfAsync(StoredBook book, CancellationToken cancellationToken)
    {
        var id = await ImageCapture.IdOfAsync(book, cancellationToken).ConfigureAwait(false);
        return await StoredBook.ReadPartitionsAsync(book.Coordinator, cancellationToken).ConfigureAwait(false) is not null
            ? id
            : throw new DaybookException(ErrorCode.InvalidArgument,
                "There is no book to back up: no process has opened one here yet. Check the folder or the address.");
    }

    /// <summary>Takes the image of a book, which may be running.</summary>
    /// <param name="book">The book, with the id from <see cref="IdOfAsync"/>.</param>
    /// <param name="copy">Copies a number of a ledger's entries and a part of the next, and returns the offload record of the copy.</param>
    /// <param name="owned">The end of a journal that this process writes; null for others.</param>
    /// <param name="scheduler">Runs the pauses.</param>
    /// <param name="time">The clock.</param>
    /// <param name="warn">Receives a description of each damaged ledger that the image does without.</param>
    /// <param name="cancellationToken">Stops it.</param>
    public static async ValueTask<BookImage> CaptureAsync(
        StoredBook book, Func<LedgerId, long, ReadOnlyMemory<byte>, ValueTask<byte[]>> copy, Func<PartitionId, JournalOffset?> owned,
        Scheduler scheduler, TimeProvider time, Action<string>? warn, CancellationToken cancellationToken)
    {
        var map = await book.ReadMapAsync(cancellationToken).ConfigureAwait(false);
        var ends = new JournalEnds(book.Ledgers, book.Coordinator, map.Count, owned, scheduler, time);
        var image = await new ImageCapture(book, ends, CopyAsync, new DerivedCopies(book, ends, CopyAsync, warn))
            .RunAsync(cancellationToken).ConfigureAwait(false);
        return image with { Placement = map.Rule.ToStored() };

        ValueTask<byte[]> CopyAsync(LedgerId ledger, LedgerEnd end) => copy(ledger, end.Entries, end.Rest);
    }

    /// <summary>Null unless partitions and journals match, and every ledger has a copy.</summary>
    /// <exception cref="JsonException">It is not the JSON of an image.</exception>
    public static BookImage? FromJson(ReadOnlySpan<byte> json) =>
        JsonSerializer.Deserialize(json, BookImageJson.Default.BookImage) is { } image && image.IsValid() ? image : null;

    public byte[] ToJson() => JsonSerializer.SerializeToUtf8Bytes(this, BookImageJson.Default.BookImage);

    /// <summary>The offload records, which tell where the copies of the ledgers are.</summary>
    public IEnumerable<(LedgerId Ledger, CoordinationRecord Record)> LedgerRecords() =>
        Below(BookKeys.Offloaded).Select(record => (BookKeys.LedgerOf(record.Key), record));

    public Dictionary<PartitionId, JournalManifest> Manifests() => Below(BookKeys.Journals)
        .ToDictionary(record => BookKeys.PartitionOf(record.Key), record => JournalManifest.Parse(record.Key, record.Value.Span));

    /// <summary>The ledgers that do not fit their journals; see <see cref="ImageCheck"/>.</summary>
    public ValueTask<IReadOnlyList<LedgerId>> FindMisfitsAsync(
        ILedgerStore ledgers, Func<LedgerId, ValueTask<(JournalOffset First, JournalOffset Next)?>> spanOf,
        CancellationToken cancellationToken) => new ImageCheck(ledgers).RunAsync(this, spanOf, cancellationToken);

    /// <summary>The records that a restore carries into the new book.</summary>
    public IEnumerable<CoordinationRecord> Carried() => Where(key => BookKeys.IsCarried(key, CopyKind.Backup));

    /// <summary>The positions of the book that this one was re-partitioned from; null for most.</summary>
    public FormerPositions? Former() =>
        Where(key => key == BookKeys.Former).Select(record => FormerPositions.FromJson(record.Value.Span)).FirstOrDefault();

    /// <inheritdoc cref="BookKeys.Replication"/>
    public CoordinationRecord? Replication() => Where(key => key == BookKeys.Replication).FirstOrDefault();

    /// <summary>The tokens of the last removals, finished or not. Finished ones are recorded from level 0.7.0 on.</summary>
    public IEnumerable<Guid> Removals() => RemovalNumbers.Parse(Where(key => key == RemovalNumbers.Key).FirstOrDefault()).Orders
        .Concat(Below(BookKeys.Removals).Select(RemovalStore.OrderIn).OfType<RemovalOrder>().Select(order => order.Token));

    private bool IsValid() => this is { Ends.Count: > 0, CutLedgers: not null, Records: not null } && Ends.All(end => end >= 0)
        && NumbersBelow(BookKeys.Offloaded).All(number => number >= 0)
        && NumbersBelow(BookKeys.Journals).All(number => number >= 0 && number < Ends.Count)
        && Ends.Index().All(end => end.Item == 0 || Records.ContainsKey(BookKeys.Manifest(new PartitionId(end.Index))))
        && Manifests().Values.All(manifest => manifest is { Earlier: null, Recent.Count: > 0 }
            && manifest.Named.All(ledger => Records.ContainsKey(BookKeys.OffloadedLedger(ledger))));

    private IEnumerable<CoordinationRecord> Below(string prefix) => Where(key => CoordinationKey.IsChild(prefix, key));

    private IEnumerable<CoordinationRecord> Where(Func<string, bool> includes) =>
        from record in Records
        where includes(record.Key)
        select new CoordinationRecord(record.Key, JsonSerializer.SerializeToUtf8Bytes(record.Value, BookImageJson.Default.JsonElement), 0);

    /// <summary>The numbers that name the records below a prefix; -1 for a name that is not a number.</summary>
    private IEnumerable<long> NumbersBelow(string prefix) =>
        from key in Records.Keys
        where CoordinationKey.IsChild(prefix, key)
        select long.TryParse(key.AsSpan(prefix.Length + 1), NumberStyles.None, CultureInfo.InvariantCulture, out var number)
            && key == string.Create(CultureInfo.InvariantCulture, $"{prefix}/{number}") ? number : -1;
}

[JsonSourceGenerationOptions(PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase)]
[JsonSerializable(typeof(BookImage))]
internal sealed partial class BookImageJson : JsonSerializerContext;
