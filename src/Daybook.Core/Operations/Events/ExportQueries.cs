using System.Text.Json;
using System.Text.Json.Serialization;
using Daybook.Core.Log;
using Daybook.Core.Partition;

namespace Daybook.Core.Operations;

/// <summary>What an export says about the book as a whole.</summary>
/// <param name="Partitions">The number of its partitions.</param>
/// <param name="Records">Its <see cref="ExportedRecords"/>.</param>
/// <param name="Placement">Its placement rule; null if it has no groups.</param>
internal sealed record ExportedBook(int Partitions, IReadOnlyDictionary<string, byte[]> Records, string? Placement = null)
{
    public static Query<ExportedBook> Describe { get; } = Query.OfAnyBook("api/export", ExportJson.Default.ExportedBook, ReadAsync);

    /// <exception cref="DaybookException"><see cref="ErrorCode.InvalidArgument"/>: the process has no access to the stores.</exception>
    public static StoredBook StoresOf(IBookSource source) => source.Stored
        ?? throw new DaybookException(ErrorCode.InvalidArgument, "This process has no access to the book's ledgers. Ask one that owns it.");

    private static async Task<ExportedBook> ReadAsync(IBookSource source, QueryArguments _, CancellationToken cancellationToken)
    {
        var book = StoresOf(source);
        var map = await book.ReadMapAsync(cancellationToken).ConfigureAwait(false);
        return new(map.Count, await ExportedRecords.ReadAsync(book, cancellationToken).ConfigureAwait(false), map.Rule.ToStored());
    }
}

/// <summary>Tells which records of a partition belong to which transaction.</summary>
/// <param name="Shares">The shares, in the order of their records.</param>
/// <param name="Next">The offset after the records that were read.</param>
/// <param name="IsLast">Whether no further record is confirmed.</param>
/// <param name="MayLackRecords">Whether records of the journal were truncated, here or before a re-partitioning.</param>
internal sealed record SharePage(IReadOnlyList<RecordShare> Shares, long Next, bool IsLast, bool MayLackRecords)
{
    private const int Records = 10_000;

    /// <summary>The records without numbers.</summary>
    public IReadOnlyList<UnnumberedStep> Unnumbered { get; set; } = [];

    /// <inheritdoc cref="JournalExtent.CopiedEnd"/>
    public long CopiedEnd { get; init; }

    /// <summary>The page <c>from</c> an offset, or the first. It begins with the entry that has that offset.</summary>
    public static Query<SharePage> OfPartition { get; } =
        Query.OfAnyBook("api/export/{partition:int}?[from]", ExportJson.Default.SharePage, ReadAsync);

    private static async Task<SharePage> ReadAsync(IBookSource source, QueryArguments arguments, CancellationToken cancellationToken)
    {
        var (book, partition) = (ExportedBook.StoresOf(source), new PartitionId(arguments.Required<int>("partition")));
        RequestCheck.Partition(partition, await book.CountPartitionsAsync(cancellationToken).ConfigureAwait(false));
        if (await book.ReadJournalAsync(partition, cancellationToken).ConfigureAwait(false) is not { HasLedgers: true } journal)
            return new SharePage([], 0, IsLast: true, MayLackRecords: false);
        var from = arguments.Optional<long>("from") is { } offset ? new JournalOffset(offset) : journal.Start;
        var unnumbered = new List<UnnumberedStep>();
        var (shares, next) = await RecordShare.ReadAsync(journal, from, Records, unnumbered, cancellationToken).ConfigureAwait(false);
        var former = unnumbered is [] ? null : await FormerPositions.ReadAsync(book.Coordinator, cancellationToken).ConfigureAwait(false);
        return new SharePage(shares, next.Value, next < from.Plus(Records), journal.MayLackRecords)
        {
            Unnumbered = unnumbered, CopiedEnd = former?.CopiedEndOf(partition).Value ?? 0,
        };
    }
}

[JsonSourceGenerationOptions(JsonSerializerDefaults.Web, DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull)]
[JsonSerializable(typeof(ExportedBook))]
[JsonSerializable(typeof(SharePage))]
internal sealed partial class ExportJson : JsonSerializerContext;
