using System.Collections.Concurrent;
using System.Text;
using Daybook.Coordination;
using Daybook.Ledgers;

namespace Daybook.Core.Log;

/// <summary>
/// Writes the records of the book that a restore, promotion or re-partitioning creates. Until the book is complete, a marker takes the
/// place of its id, so that it does not open. The marker ends with the id, by which a retry finds the ledgers of an interrupted attempt.
/// </summary>
/// <param name="stores">Where the book goes.</param>
/// <param name="id">Its id.</param>
/// <param name="kind">What creates it.</param>
internal sealed class NewBook(StoredBook stores, Guid id, CopyKind kind)
{
    /// <summary>How far a new book's epochs are raised: above any that its source can reach with a takeover each second for ten
    /// days.</summary>
    public const long EpochGap = 1_000_000;

    public const string RestoreMarker = $"a restore{BookIdentity.UnfinishedInfix}of book ";

    private readonly ICoordinator _coordinator = stores.Coordinator;
    private readonly ConcurrentDictionary<PartitionId, (long? Version, byte[]? Bytes)> _manifests = new();
    private long _markerVersion;

    private string MarkerPrefix => kind switch
    {
        CopyKind.Promotion => $"a promotion{BookIdentity.UnfinishedInfix}of ",
        CopyKind.Repartition => $"a re-partitioning{BookIdentity.UnfinishedInfix}into ",
        _ => RestoreMarker,
    };

    /// <summary>Checks that the stores are empty, or hold an interrupted attempt that this one may replace. Writes nothing.</summary>
    /// <returns>The marker of that attempt; null for empty stores.</returns>
    /// <exception cref="DaybookException"><see cref="ErrorCode.InvalidArgument"/>: they hold something else.</exception>
    public async ValueTask<CoordinationRecord?> FindEarlierAsync(CancellationToken cancellationToken)
    {
        if (await _coordinator.ReadAsync(BookKeys.Id, cancellationToken).ConfigureAwait(false) is { } found)
        {
            BookIdentity.ExpectNotDeleted(Encoding.ASCII.GetString(found.Value.Span));
            return IdIn(found) is { } earlier && MayReplace(earlier) ? found : throw Occupied();
        }
        var isUsed = await _coordinator.ReadAsync(BookKeys.Partitions, cancellationToken).ConfigureAwait(false) is not null
            || (stores.Ledgers.ListsLocally
                && await stores.Ledgers.ListAsync(cancellationToken).AnyAsync(cancellationToken).ConfigureAwait(false));
        return isUsed ? throw Occupied() : null;
    }

    /// <summary>Writes the marker, and removes what an earlier attempt has left.</summary>
    /// <param name="earlier">The result of <see cref="FindEarlierAsync"/>.</param>
    /// <param name="cancellationToken">Stops it.</param>
    public async ValueTask ClaimAsync(CoordinationRecord? earlier, CancellationToken cancellationToken)
    {
        // Writing the marker first fences an attempt that is only slow. But a marker with another id is the only trace of its ledgers.
        var abandoned = earlier is null ? null : IdIn(earlier);
        if (abandoned is { } other && other != id)
            await ClearAsync(other, cancellationToken).ConfigureAwait(false);
        try
        {
            _markerVersion = await WriteIdAsync($"{MarkerPrefix}{id:D}", earlier?.Version, cancellationToken).ConfigureAwait(false);
        }
        catch (DaybookException e) when (e.Code == ErrorCode.VersionMismatch && kind == CopyKind.Backup)
        {
            throw Occupied(e);
        }
        if (abandoned == id)
            await ClearAsync(id, cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Gives a copied journal a ceiling above the numbers of all, so that new commands come last whatever the clocks say. Where
    /// several processes own a book, each ceiling covers only its own journal.</summary>
    public static Func<JournalManifest, JournalManifest> CeilingOver(IEnumerable<JournalManifest> journals)
    {
        var era = journals.Max(each => each.Ceiling?.Era ?? (each.WritesAt >= BookLevels.V05 ? SequenceNumber.First.Era : default(int?)));
        return journal => journal with
        {
            Ceiling = SequenceCeiling.Covering(journal.Ceiling, SequenceNumber.EndOf(era ?? 0)),
            SharedCeiling = null,
        };
    }

    /// <summary>Creates a record.</summary>
    public async ValueTask WriteAsync(string key, byte[] value, CancellationToken cancellationToken) =>
        await SettledWrite.WriteAsync(_coordinator, key, value, null, cancellationToken).ConfigureAwait(false);

    /// <summary>Creates or replaces a manifest, unless it is unchanged. Partitions may be written concurrently.</summary>
    public async ValueTask WriteManifestAsync(PartitionId partition, JournalManifest manifest, CancellationToken cancellationToken)
    {
        var (bytes, (version, before)) = (manifest.ToBytes(), _manifests.GetValueOrDefault(partition));
        if (bytes.AsSpan().SequenceEqual(before))
            return;
        var record = new ManifestRecord(_coordinator, BookKeys.Manifest(partition));
        var written = await record.WriteAsync(manifest, version, cancellationToken).ConfigureAwait(false);
        _manifests[partition] = (written.Version, bytes);
        if (version is not null)
            await record.SweepAsync(null, written.Stored, cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Writes the records that are carried over from the source.</summary>
    /// <param name="records">The records.</param>
    /// <param name="move">Translates the positions of a subscription, which also loses its members. Null if the book keeps its id.</param>
    /// <param name="cancellationToken">Stops it.</param>
    public async ValueTask CarryAsync(
        IEnumerable<CoordinationRecord> records, Func<SubscriptionState, SubscriptionState>? move, CancellationToken cancellationToken)
    {
        foreach (var record in records.OrderBy(record => record.Key != BookKeys.Naming)) // the level makes the other writes cheaper
        {
            var value = move is not null && CoordinationKey.IsChild(BookKeys.Subscriptions, record.Key)
                ? (move(SubscriptionState.Parse(record)) with { Members = [] }).ToBytes()
                : record.Value.ToArray();
            await WriteAsync(record.Key, value, cancellationToken).ConfigureAwait(false);
        }
    }

    /// <summary>Replaces the marker with the id, for a book whose source lives on.</summary>
    public async ValueTask CompleteAsync(CancellationToken cancellationToken) =>
        await WriteIdAsync(id.ToString("D"), _markerVersion, cancellationToken).ConfigureAwait(false);

    /// <summary>Ends the source, and then replaces the marker with the id.</summary>
    public ValueTask ReplaceAsync(BookSuccession succession) => succession.RunAsync(_coordinator, id, _markerVersion);

    /// <summary>A promotion keeps its ledger ids, and only a server can provide those a second time.</summary>
    private bool MayReplace(Guid earlier) =>
        kind == CopyKind.Repartition || (kind == CopyKind.Promotion && earlier == id && stores.Ledgers is ISharedLedgerIds);

    private Guid? IdIn(CoordinationRecord record) =>
        Encoding.ASCII.GetString(record.Value.Span) is var text && text.StartsWith(MarkerPrefix, StringComparison.Ordinal)
            && Guid.TryParseExact(text[MarkerPrefix.Length..], "D", out var found) ? found : null;

    private ValueTask<long> WriteIdAsync(string text, long? version, CancellationToken cancellationToken) =>
        SettledWrite.WriteAsync(_coordinator, BookKeys.Id, Encoding.ASCII.GetBytes(text), version, cancellationToken);

    private async ValueTask ClearAsync(Guid book, CancellationToken cancellationToken)
    {
        foreach (var ledger in await FoundLedger.AllAsync(stores.Ledgers, cancellationToken).ConfigureAwait(false))
        {
            if (ledger.Origin?.Book == book)
                await stores.Ledgers.DeleteAsync(ledger.Id, cancellationToken).ConfigureAwait(false);
        }
        foreach (var record in await BookKeys.ReadCopiedAsync(_coordinator, cancellationToken).ConfigureAwait(false))
            await _coordinator.DeleteAsync(record.Key, record.Version, cancellationToken).ConfigureAwait(false);
    }

    private DaybookException Occupied(Exception? inner = null) => new(ErrorCode.InvalidArgument, kind switch
    {
        CopyKind.Promotion => "There is a book already where this one would go, or data left by an interrupted promotion. Nothing was " +
            "changed. Choose an empty location.",
        CopyKind.Repartition => "There is a book already at the destination. Nothing was changed. Choose an empty location.",
        _ => "There is a book already, a restore that is under way, or data left by an interrupted restore. Nothing was changed. Restore " +
            "into a new folder, schema or root, or remove what is there.",
    }, inner);
}
