using System.Security.Cryptography;
using System.Text;
using System.Text.Json;
using System.Text.Json.Serialization;
using Daybook.Coordination;

namespace Daybook.Core.Log;

/// <summary>
/// Where a book last ran its side effects (docs/design/backups.md#copies-of-a-book). Only a copy that was made without Daybook has the
/// record of another place.
/// </summary>
/// <param name="Format">The version of the layout.</param>
/// <param name="Book">The id of the book. A new id voids the record, because an operator has then said what the book is.</param>
/// <param name="Marks">Hashes of the <see cref="StoragePlace.Marks"/>.</param>
internal sealed record LocationRecord(int Format, Guid Book, string[] Marks)
{
    private const int NewestFormat = 1;

    private static readonly CheckRecords s_record = new(BookKeys.Location);

    /// <exception cref="DaybookException"><see cref="ErrorCode.InvalidArgument"/>: the book was moved or copied.</exception>
    public static async ValueTask RequireSameAsync(StoredBook book, CancellationToken cancellationToken)
    {
        if (book.HadSideEffectsOff || book.Coordinator is not IPlacedCoordinator placed
            || Parse(await s_record.ReadAsync(book.Coordinator, cancellationToken).ConfigureAwait(false)) is not { } last
            || last.Book != book.Id || await placed.FindPlaceAsync(cancellationToken).ConfigureAwait(false) is not { } place
            || Of(book.Id, place).Marks.Intersect(last.Marks).Any())
            return;
        throw new DaybookException(ErrorCode.InvalidArgument,
            "This book was moved or copied since it last ran, and it has side effects: reactions, outlets, timers or an outbox. A copy " +
            "would repeat those of its original, so state which it is, and then start the application again. " +
            $"If it replaces the original, which will never run again, run 'daybook copy adopt --book {place.Address}', or call " +
            $"{place.Adopt} once. If it is a copy, run 'daybook copy separate --book {place.Address}', or call {place.Separate} once; " +
            "that turns its side effects off.");
    }

    /// <summary>Records the present place, from level 0.7.0 on.</summary>
    public static async ValueTask WriteAsync(StoredBook book, CancellationToken cancellationToken)
    {
        if (book.Level >= BookLevels.V07)
            await WriteAsync(book.Coordinator, book.Id, cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Replaces the recorded place, if there is one, with the present one.</summary>
    public static async ValueTask AdoptAsync(ICoordinator coordinator, CancellationToken cancellationToken)
    {
        if (await s_record.ReadAsync(coordinator, cancellationToken).ConfigureAwait(false) is not null
            && await BookRollback.ReadIdAsync(coordinator, cancellationToken).ConfigureAwait(false) is { } book)
            await WriteAsync(coordinator, book, cancellationToken).ConfigureAwait(false);
    }

    public static LocationRecord Of(Guid book, StoragePlace place) => new(NewestFormat, book, [.. place.Marks.Select(HashOf)]);

    public byte[] ToBytes() => JsonSerializer.SerializeToUtf8Bytes(this, LocationRecordJson.Default.LocationRecord);

    private static string HashOf(string mark) => Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(mark)), 0, 16);

    private static async ValueTask WriteAsync(ICoordinator coordinator, Guid book, CancellationToken cancellationToken)
    {
        if (coordinator is IPlacedCoordinator placed && await placed.FindPlaceAsync(cancellationToken).ConfigureAwait(false) is { } place)
            await s_record.ChangeAsync(coordinator, _ => Of(book, place).ToBytes(), cancellationToken).ConfigureAwait(false);
    }

    private static LocationRecord? Parse(CoordinationRecord? record) => record is null ? null
        : VersionedRecord.Parse(record.Key, record.Value.Span, NewestFormat, LocationRecordJson.Default.LocationRecord)
            is { Marks: not null } found ? found
        : throw VersionedRecord.Damaged(record.Key, "It names no place. 'daybook copy adopt' writes it again.");
}

[JsonSourceGenerationOptions(PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase)]
[JsonSerializable(typeof(LocationRecord))]
internal sealed partial class LocationRecordJson : JsonSerializerContext;
