using System.Text.Json;
using System.Text.Json.Serialization;
using Daybook.Coordination;
using Daybook.Core.Log;
using Daybook.Core.Model;
using Daybook.Ledgers;

namespace Daybook;

/// <summary>
/// The coordination record with a book's key naming and its level. They share a record because 0.2.0 checks its format at every start, so
/// one write both raises the level and keeps that release out. Layout in docs/internals/journal-format.md.
/// </summary>
/// <param name="Format">The format of the record.</param>
/// <param name="Naming">See <see cref="BookNaming.Chosen"/>.</param>
/// <param name="Mixed">See <see cref="BookNaming.IsMixed"/>.</param>
/// <param name="Level">See <see cref="StoredLevel.Level"/>; null in format 1.</param>
/// <param name="Raising">See <see cref="StoredLevel.Raising"/>.</param>
internal sealed record NamingRecord(
    int Format, KeyNaming? Naming, bool Mixed,
    [property: JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)] Version? Level = null,
    [property: JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)] Version? Raising = null)
{
    private const int LevelFormat = 2;

    /// <summary>The naming and level of a book, from its record or from its journals. Writes nothing.</summary>
    public static async ValueTask<(BookNaming Naming, StoredLevel Level)> FindAsync(
        ILedgerStore ledgers, ICoordinator coordinator, CancellationToken cancellationToken) =>
        await coordinator.ReadAsync(BookKeys.Naming, cancellationToken).ConfigureAwait(false) is { } record
            ? Parse(record.Value.Span)
            : await RecognizeAsync(ledgers, coordinator, cancellationToken).ConfigureAwait(false);

    /// <summary>Creates the record if it is missing, and adds the application's choice of naming. Call it before the first write.</summary>
    public static async ValueTask<(BookNaming Naming, StoredLevel Level)> EstablishAsync(
        ILedgerStore ledgers, ICoordinator coordinator, KeyNaming? choice, CancellationToken cancellationToken)
    {
        while (true)
        {
            var record = await coordinator.ReadAsync(BookKeys.Naming, cancellationToken).ConfigureAwait(false);
            var (found, level) = record is null
                ? await RecognizeAsync(ledgers, coordinator, cancellationToken).ConfigureAwait(false)
                : Parse(record.Value.Span);
            var naming = found.With(choice);
            if ((record is not null && naming == found)
                || await TryWriteAsync(coordinator, naming, level, record?.Version, cancellationToken).ConfigureAwait(false))
                return (naming, level);
        }
    }

    /// <returns>False if another process has written the record since that version.</returns>
    public static async ValueTask<bool> TryWriteAsync(
        ICoordinator coordinator, BookNaming naming, StoredLevel level, long? version, CancellationToken cancellationToken) =>
        await coordinator.TryWriteAsync(BookKeys.Naming, ToBytes(naming, level), version, cancellationToken).ConfigureAwait(false)
            is not null;

    /// <summary>A record as a copy of the book gets it. A finalization in progress may still be undone, so the copy has none.</summary>
    /// <exception cref="DaybookException">It is this record, and damaged or of a later level.</exception>
    public static CoordinationRecord ForCopy(CoordinationRecord record) =>
        record.Key == BookKeys.Naming && Parse(record.Value.Span) is (var naming, { Raising: not null } stored)
            ? record with { Value = ToBytes(naming, new StoredLevel(stored.Level)) }
            : record;

    public static byte[] ToBytes(BookNaming naming, StoredLevel level) => JsonSerializer.SerializeToUtf8Bytes(
        level == StoredLevel.Oldest
            ? new(1, naming.Chosen, naming.IsMixed)
            : new(LevelFormat, naming.Chosen, naming.IsMixed, level.Level, level.Raising),
        NamingRecordJson.Default.NamingRecord);

    /// <exception cref="DaybookException">The record is damaged, or this release is too old for it.</exception>
    public static (BookNaming Naming, StoredLevel Level) Parse(ReadOnlySpan<byte> bytes)
    {
        var record = VersionedRecord.Parse(BookKeys.Naming, bytes, LevelFormat, NamingRecordJson.Default.NamingRecord);
        BookLevels.RequireKnown(record?.Raising ?? record?.Level);
        if (record is not ({ Naming: KeyNaming.Exact or KeyNaming.Preview } or { Naming: null, Mixed: true }))
            throw VersionedRecord.Damaged(BookKeys.Naming, "It does not specify a key naming.");
        return (new(record.Naming, record.Mixed), record switch
        {
            { Format: 1 } => StoredLevel.Oldest,
            { Format: LevelFormat, Level: { } level } when level >= BookLevels.V02 => new(level, record.Raising),
            _ => throw VersionedRecord.Damaged(BookKeys.Naming, "It does not specify a level."),
        });
    }

    /// <summary>A book without journals is new. Otherwise the record is lost or an earlier release wrote none.</summary>
    private static async ValueTask<(BookNaming Naming, StoredLevel Level)> RecognizeAsync(
        ILedgerStore ledgers, ICoordinator coordinator, CancellationToken cancellationToken)
    {
        var manifests = await LedgerAudit.ReadManifestsAsync(coordinator, cancellationToken).ConfigureAwait(false);
        return (await RecognizeNamingAsync(ledgers, manifests.Values, cancellationToken).ConfigureAwait(false),
            new StoredLevel(manifests.Values.Max(manifest => manifest.WritesAt) ?? BookLevels.Newest));
    }

    /// <summary>Only 0.1.0-preview created ledgers without metadata.</summary>
    private static async ValueTask<BookNaming> RecognizeNamingAsync(
        ILedgerStore ledgers, IEnumerable<JournalManifest> manifests, CancellationToken cancellationToken)
    {
        var (byPreview, byLater) = (false, false);
        foreach (var manifest in manifests)
        {
            if (await RecordsPreviewNamesAsync(ledgers, manifest, cancellationToken).ConfigureAwait(false))
                return BookNaming.Mixed; // the record was lost, and with it the choice: the existing streams decide
            foreach (var (link, next) in manifest.Ledgers.Zip(manifest.Ledgers.Skip(1).Append(null)))
            {
                // A missing ledger was truncated meanwhile, or is lost: the takeover of its partition reports that.
                if (next?.First == link.First
                    || await ledgers.TryOpenAsync(link.Stored, cancellationToken).ConfigureAwait(false) is not { } ledger)
                    continue;
                if (next is null && IsEmpty(ledger, ledgers))
                    continue;
                if (ledger.Metadata.IsEmpty)
                {
                    byPreview = true;
                    continue;
                }
                byLater = true;
                if (link.Rewritten is null)
                    break; // 0.1.0-preview cannot continue a journal that a later release has written to
            }
        }
        return !byPreview ? BookNaming.Exact : byLater ? BookNaming.Mixed : BookNaming.Preview;
    }

    private static async ValueTask<bool> RecordsPreviewNamesAsync(
        ILedgerStore ledgers, JournalManifest manifest, CancellationToken cancellationToken) =>
        manifest.Ledgers is [.., var last]
        && await ledgers.TryOpenAsync(last.Stored, cancellationToken).ConfigureAwait(false) is { } ledger
        && LedgerOrigin.TryRead(ledger.Metadata.Span) is { PreviewNames: true };

    /// <summary>On a cluster, an open ledger may have an entry that its readers do not know of yet.</summary>
    private static bool IsEmpty(ILedgerReader ledger, ILedgerStore ledgers) =>
        ledger.LastAddConfirmed == EntryId.None && (ledger.IsClosed || ledgers.ListsLocally);
}

[JsonSourceGenerationOptions(PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase, UseStringEnumConverter = true)]
[JsonSerializable(typeof(NamingRecord))]
internal sealed partial class NamingRecordJson : JsonSerializerContext;
