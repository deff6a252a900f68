using System.Text.Json;
using System.Text.Json.Serialization;
using Daybook.Coordination;
using Daybook.Core.Log;
using Daybook.Core.Model;
using Daybook.Ledgers;

namespace Daybook;

/// <summary>
/// The coordination record that says how a book spells keys. A book without one is recognized by its ledgers: only 0.1.0-preview created
/// them without metadata. Layout in docs/journal-format.md.
/// </summary>
/// <param name="Format">The format of the record.</param>
/// <param name="Naming">See <see cref="BookNaming.Chosen"/>.</param>
/// <param name="Mixed">See <see cref="BookNaming.IsMixed"/>.</param>
internal sealed record NamingRecord(int Format, KeyNaming? Naming, bool Mixed)
{
    private const int NewestFormat = 1;

    /// <summary>The naming of a book, from its record or from its ledgers. Writes nothing.</summary>
    public static async ValueTask<BookNaming> FindAsync(ILedgerStore ledgers, ICoordinator coordinator, CancellationToken cancellationToken)
        => await coordinator.ReadAsync(BookKeys.Naming, cancellationToken).ConfigureAwait(false) is { } record
            ? Parse(record.Value.Span)
            : (await RecognizeAsync(ledgers, coordinator, cancellationToken).ConfigureAwait(false)).Naming;

    /// <summary>Records the naming of a book, and the application's choice if it has made one. Call it before the first write.</summary>
    /// <returns>The naming, and whether this call has written the first record of a book that had journals.</returns>
    public static async ValueTask<(BookNaming Naming, bool IsAdopted)> EstablishAsync(
        ILedgerStore ledgers, ICoordinator coordinator, KeyNaming? choice, CancellationToken cancellationToken)
    {
        while (true)
        {
            var record = await coordinator.ReadAsync(BookKeys.Naming, cancellationToken).ConfigureAwait(false);
            var (found, isAdopted) = record is null
                ? await RecognizeAsync(ledgers, coordinator, cancellationToken).ConfigureAwait(false)
                : (Parse(record.Value.Span), false);
            var naming = found.With(choice);
            try
            {
                if (record is null || naming != found)
                    await SettledWrite.WriteAsync(coordinator, BookKeys.Naming, ToBytes(naming), record?.Version, cancellationToken)
                        .ConfigureAwait(false);
                return (naming, isAdopted);
            }
            catch (DaybookException e) when (e.Code == ErrorCode.VersionMismatch)
            {
                // Another process wrote the record first.
            }
        }
    }

    public static byte[] ToBytes(BookNaming naming) =>
        JsonSerializer.SerializeToUtf8Bytes(new(NewestFormat, naming.Chosen, naming.IsMixed), NamingRecordJson.Default.NamingRecord);

    /// <exception cref="DaybookException">The record is damaged, or of a later format.</exception>
    public static BookNaming Parse(ReadOnlySpan<byte> bytes) =>
        VersionedRecord.Parse(BookKeys.Naming, bytes, NewestFormat, NamingRecordJson.Default.NamingRecord) is
            { Format: NewestFormat } record and ({ Naming: KeyNaming.Exact or KeyNaming.Preview } or { Naming: null, Mixed: true })
            ? new(record.Naming, record.Mixed)
            : throw VersionedRecord.Damaged(BookKeys.Naming, "It does not specify a key naming.");

    private static async ValueTask<(BookNaming Naming, bool HasJournals)> RecognizeAsync(
        ILedgerStore ledgers, ICoordinator coordinator, CancellationToken cancellationToken)
    {
        var (byPreview, byLater) = (false, false);
        var manifests = await LedgerAudit.ReadManifestsAsync(coordinator, cancellationToken).ConfigureAwait(false);
        foreach (var manifest in manifests.Values)
        {
            if (await RecordsPreviewNamesAsync(ledgers, manifest, cancellationToken).ConfigureAwait(false))
                return (BookNaming.Mixed, true); // the record was lost, and with it the choice: the existing streams decide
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
        return (!byPreview ? BookNaming.Exact : byLater ? BookNaming.Mixed : BookNaming.Preview, manifests.Count > 0);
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
