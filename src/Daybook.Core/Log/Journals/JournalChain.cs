namespace Daybook.Core.Log;

/// <summary>A link, and the number of links before it.</summary>
internal readonly record struct ChainLink(long Index, JournalLedger Link);

/// <summary>
/// The whole chain of one version of a manifest. A search reads only the pages on its way, and none for a recent link. All methods throw
/// what <see cref="ChainPages.ReadAsync"/> does.
/// </summary>
/// <param name="manifest">The manifest.</param>
/// <param name="pages">Its pages; may be null if it refers to none.</param>
internal readonly struct JournalChain(JournalManifest manifest, ChainPages? pages)
{
    public JournalManifest Manifest => manifest;

    /// <summary>Null for a ledger that was truncated or never was in the chain.</summary>
    public ValueTask<ChainLink?> FindAsync(LedgerId ledger, CancellationToken cancellationToken) =>
        FindAsync(manifest.Earlier ?? [], manifest.Recent, ledger, cancellationToken);

    /// <summary>The link that holds an offset; the first or last for one before the start or after the end.</summary>
    public async ValueTask<JournalLedger> LedgerOfAsync(JournalOffset offset, CancellationToken cancellationToken)
    {
        var (parts, links) = (manifest.Earlier ?? [], manifest.Recent);
        while (parts.Count > 0 && (links.Count == 0 || links[0].First > offset))
        {
            var holder = parts.LastOrDefault(part => part.First <= offset) ?? parts[0];
            (parts, links) = await pages!.ReadAsync(holder, cancellationToken).ConfigureAwait(false);
        }
        return links.Holding(offset);
    }

    /// <summary>The link that has a number of links before it.</summary>
    public async ValueTask<JournalLedger> AtAsync(long index, CancellationToken cancellationToken)
    {
        var (parts, links) = (manifest.Earlier ?? [], manifest.Recent);
        for (var at = 0; at < parts.Count; at++)
        {
            if (index >= parts[at].Count)
            {
                index -= parts[at].Count;
                continue;
            }
            (parts, links) = await pages!.ReadAsync(parts[at], cancellationToken).ConfigureAwait(false);
            at = -1;
        }
        return links[(int)index];
    }

    /// <summary>The manifest with all links in it, which may be too large for a record.</summary>
    public async ValueTask<JournalManifest> WholeAsync(CancellationToken cancellationToken)
    {
        if (manifest.Earlier is not { } parts)
            return manifest;
        var links = new List<JournalLedger>();
        await AddAsync(new ChainPage(parts, manifest.Recent), links, [], cancellationToken).ConfigureAwait(false);
        return manifest with { Format = 1, Earlier = null, Recent = links };
    }

    private async ValueTask AddAsync(ChainPage page, List<JournalLedger> links, HashSet<string> seen, CancellationToken cancellationToken)
    {
        foreach (var part in page.Parts)
        {
            if (!seen.Add(part.Name))
                throw new DaybookException(ErrorCode.Corrupted, $"A manifest refers to page '{part.Name}' twice. Run 'daybook doctor'.");
            await AddAsync(await pages!.ReadAsync(part, cancellationToken).ConfigureAwait(false), links, seen, cancellationToken)
                .ConfigureAwait(false);
        }
        links.AddRange(page.Ledgers);
    }

    private async ValueTask<ChainLink?> FindAsync(
        IReadOnlyList<ChainPart> parts, IReadOnlyList<JournalLedger> links, LedgerId ledger, CancellationToken cancellationToken)
    {
        if (links.IndexOf(ledger) is var at and >= 0)
            return new ChainLink(parts.Sum(part => part.Count) + at, links[at]);
        var before = 0L;
        foreach (var part in parts)
        {
            if (part.Low <= ledger.Value && ledger.Value <= part.High
                && await pages!.ReadAsync(part, cancellationToken).ConfigureAwait(false) is var page
                && await FindAsync(page.Parts, page.Ledgers, ledger, cancellationToken).ConfigureAwait(false) is { } found)
                return found with { Index = before + found.Index };
            before += part.Count;
        }
        return null;
    }
}

/// <summary>Searches in a list of links.</summary>
internal static class ChainLinks
{
    /// <summary>The last link that begins at or before an offset, or else the first.</summary>
    public static JournalLedger Holding(this IReadOnlyList<JournalLedger> links, JournalOffset offset) =>
        links[LastUpTo(links, offset.Value, static link => link.First.Value)];

    /// <summary>-1 when it is not there. Ids ascend in the known stores, but the contract does not promise that.</summary>
    public static int IndexOf(this IReadOnlyList<JournalLedger> links, LedgerId ledger)
    {
        if (links.Count > 0 && LastUpTo(links, ledger.Value, static link => link.Id.Value) is var guess && links[guess].Id == ledger)
            return guess;
        var at = links.Count - 1;
        while (at >= 0 && links[at].Id != ledger)
            at--;
        return at;
    }

    private static int LastUpTo(IReadOnlyList<JournalLedger> links, long value, Func<JournalLedger, long> key)
    {
        var (low, high) = (0, links.Count);
        while (high - low > 1)
        {
            var middle = (low + high) / 2;
            (low, high) = key(links[middle]) <= value ? (middle, high) : (low, middle);
        }
        return low;
    }
}
