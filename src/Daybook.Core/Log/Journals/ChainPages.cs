using System.Collections.Concurrent;
using System.Globalization;
using System.Security.Cryptography;
using Daybook.Coordination;

namespace Daybook.Core.Log;

/// <summary>
/// The coordination records that hold the older links of one journal. A page is named by its writer's epoch and a hash of its bytes, and
/// counts only once the manifest refers to it. Safe for many threads.
/// </summary>
/// <param name="coordinator">Where the records are.</param>
/// <param name="manifestKey">The key of the journal's manifest.</param>
internal sealed class ChainPages(ICoordinator coordinator, string manifestKey)
{
    private const int MostCached = 1024;

    private readonly string _stem = $"{BookKeys.ChainPages}/{manifestKey[(manifestKey.LastIndexOf('/') + 1)..]}-";
    private readonly ConcurrentDictionary<ChainPart, ChainPage> _cached = new(concurrencyLevel: 1, capacity: 0);

    public ICoordinator Coordinator => coordinator;

    /// <exception cref="DaybookException"><see cref="ErrorCode.NoSuchLedger"/> when the page is gone: as with a ledger that is gone, a
    /// newer manifest shows what replaced it. <see cref="ErrorCode.Corrupted"/> when it is not what the reference describes.</exception>
    public async ValueTask<ChainPage> ReadAsync(ChainPart part, CancellationToken cancellationToken)
    {
        if (_cached.TryGetValue(part, out var page))
            return page;
        var key = _stem + part.Name;
        var record = await coordinator.ReadAsync(key, cancellationToken).ConfigureAwait(false)
            ?? throw new DaybookException(ErrorCode.NoSuchLedger,
                $"The coordination record '{key}', which lists older ledgers of the journal '{manifestKey}', does not exist. If this " +
                "persists, run 'daybook doctor'.");
        page = ChainPage.Parse(key, record.Value.Span);
        return part.Name.EndsWith(HashOf(record.Value.Span), StringComparison.Ordinal) && page.Describe(part.Name) == part
            ? Keep(part, page)
            : throw ChainPage.Damaged(key);
    }

    /// <summary>Stores a page durably, for a manifest of an epoch.</summary>
    public async ValueTask<ChainPart> WriteAsync(ChainPage page, Epoch epoch, CancellationToken cancellationToken)
    {
        var bytes = page.ToBytes();
        var part = page.Describe(string.Create(CultureInfo.InvariantCulture, $"{epoch.Value}-{HashOf(bytes)}"));
        await coordinator.TryWriteAsync(_stem + part.Name, bytes, null, cancellationToken).ConfigureAwait(false); // or it has these bytes
        Keep(part, page);
        return part;
    }

    /// <summary>
    /// Deletes the pages that no manifest can refer to any more: those of this epoch or an earlier one that it does not reach. Call it
    /// only with a manifest that the caller alone can have written, and before the caller's next change. A later owner starts from that
    /// manifest, and the pages that it adds have its later epoch.
    /// </summary>
    public async ValueTask SweepAsync(JournalManifest written, CancellationToken cancellationToken)
    {
        try
        {
            var used = new HashSet<string>(StringComparer.Ordinal);
            await AddKeysAsync(written.Earlier ?? [], used, cancellationToken).ConfigureAwait(false);
            foreach (var key in await coordinator.ListAsync(BookKeys.ChainPages, cancellationToken).ConfigureAwait(false))
            {
                if (!used.Contains(key) && EpochOf(key) <= written.Epoch.Value
                    && await coordinator.ReadAsync(key, cancellationToken).ConfigureAwait(false) is { } record)
                    await coordinator.DeleteAsync(key, record.Version, cancellationToken).ConfigureAwait(false);
            }
        }
        catch (DaybookException)
        {
            // The change has succeeded. What is left takes a few kilobytes until the next sweep.
        }
    }

    private static string HashOf(ReadOnlySpan<byte> bytes) => Convert.ToHexStringLower(SHA256.HashData(bytes), 0, 10);

    /// <summary>Null for a record that is not a page of this journal.</summary>
    private long? EpochOf(string key) => key.StartsWith(_stem, StringComparison.Ordinal)
        && long.TryParse(key[_stem.Length..].Split('-')[0], NumberStyles.None, CultureInfo.InvariantCulture, out var epoch) ? epoch : null;

    private async ValueTask AddKeysAsync(IReadOnlyList<ChainPart> parts, HashSet<string> keys, CancellationToken cancellationToken)
    {
        foreach (var part in parts)
        {
            if (keys.Add(_stem + part.Name) && part.Level > 0)
                await AddKeysAsync((await ReadAsync(part, cancellationToken).ConfigureAwait(false)).Parts, keys, cancellationToken)
                    .ConfigureAwait(false);
        }
    }

    private ChainPage Keep(ChainPart part, ChainPage page)
    {
        if (_cached.Count >= MostCached)
            _cached.Clear();
        return _cached[part] = page;
    }
}
