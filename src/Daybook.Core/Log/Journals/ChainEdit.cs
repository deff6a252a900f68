namespace Daybook.Core.Log;

/// <summary>The sizes of the tree of pages. The defaults keep a manifest well below the limit of a coordination record.</summary>
/// <param name="PageLinks">The links in a page. A manifest holds up to twice as many itself.</param>
/// <param name="PageParts">The references in a page of a higher level.</param>
internal sealed record ChainLimits(int PageLinks = 256, int PageParts = 32)
{
    public static ChainLimits Default { get; } = new();
}

/// <summary>
/// Prepares one compare-and-set of a manifest by storing the pages that the new version needs. Existing pages are copied, not changed, so
/// nothing takes effect unless that write succeeds.
/// </summary>
/// <param name="pages">The pages of the journal.</param>
/// <param name="limits">Their sizes.</param>
/// <param name="epoch">The epoch in the manifest that will be written.</param>
/// <param name="basis">The version that it replaces.</param>
/// <param name="cancellationToken">Stops waiting.</param>
internal sealed class ChainEdit(ChainPages pages, ChainLimits limits, Epoch epoch, long? basis, CancellationToken cancellationToken)
{
    /// <summary>Moves the oldest links into pages if the manifest has too many.</summary>
    public async ValueTask<JournalManifest> SpillAsync(JournalManifest manifest)
    {
        var spilled = (manifest.Recent.Count - limits.PageLinks - 1) / limits.PageLinks * limits.PageLinks;
        if (spilled <= 0)
            return manifest;
        List<ChainPart> parts = [.. manifest.Earlier ?? []];
        foreach (var links in manifest.Recent.Take(spilled).Chunk(limits.PageLinks))
        {
            parts.Add(await WriteAsync(new ChainPage([], links)).ConfigureAwait(false));
            while (parts.Count - limits.PageParts is var at and >= 0 && parts[at].Level == parts[^1].Level)
                parts = [.. parts[..at], await WriteAsync(new ChainPage(parts[at..], [])).ConfigureAwait(false)];
        }
        return With(manifest, new ChainPage(parts, [.. manifest.Recent.Skip(spilled)]));
    }

    /// <summary>Removes links before an offset, about a page of them at most, since the manifest lists their ids.</summary>
    /// <param name="manifest">The manifest.</param>
    /// <param name="start">Where a link other than the first begins.</param>
    /// <param name="states">The offset after the snapshots that stand for what is removed.</param>
    public async ValueTask<JournalManifest> TruncateAsync(JournalManifest manifest, JournalOffset start, JournalOffset states)
    {
        var (chain, gone) = (new JournalChain(manifest, pages), new List<JournalLedger>());
        var next = await chain.AtAsync(0, cancellationToken).ConfigureAwait(false);
        while (next.First < start && (gone.Count < limits.PageLinks || next.First == gone[^1].First))
        {
            gone.Add(next);
            next = await chain.AtAsync(gone.Count, cancellationToken).ConfigureAwait(false);
        }
        var kept = With(manifest, await SkipAsync(RootOf(manifest), gone.Count).ConfigureAwait(false));
        return kept with { Start = next.First, States = states, Truncated = [.. gone.Select(link => link.Stored)] };
    }

    /// <summary>Puts the records of one link in another ledger.</summary>
    /// <exception cref="DaybookException"><see cref="ErrorCode.Truncated"/>: the chain no longer has the link.</exception>
    public async ValueTask<JournalManifest> RewriteAsync(JournalManifest manifest, JournalLedger link, LedgerId rewritten)
    {
        if (await new JournalChain(manifest, pages).FindAsync(link.Id, cancellationToken).ConfigureAwait(false) is not { } found
            || found.Link != link)
            throw new DaybookException(ErrorCode.Truncated, $"Ledger {link.Id} was truncated while it was being rewritten.");
        var root = await ReplaceAsync(RootOf(manifest), found.Index, link with { Rewritten = rewritten }).ConfigureAwait(false);
        return With(manifest, root) with { Truncated = [link.Stored] };
    }

    private static ChainPage RootOf(JournalManifest manifest) => new(manifest.Earlier ?? [], manifest.Recent);

    private static JournalManifest With(JournalManifest manifest, ChainPage root) =>
        manifest with { Earlier = root.Parts.Count == 0 ? null : root.Parts, Recent = root.Ledgers };

    private async ValueTask<ChainPage> SkipAsync(ChainPage page, long count)
    {
        var parts = new List<ChainPart>();
        foreach (var part in page.Parts)
        {
            if (count == 0)
                parts.Add(part);
            else if (count < part.Count)
                parts.Add(await CopyAsync(part, below => SkipAsync(below, count)).ConfigureAwait(false));
            count -= Math.Min(count, part.Count);
        }
        return new ChainPage(parts, [.. page.Ledgers.Skip((int)count)]);
    }

    private async ValueTask<ChainPage> ReplaceAsync(ChainPage page, long index, JournalLedger link)
    {
        var parts = new List<ChainPart>();
        foreach (var part in page.Parts)
        {
            var isBelow = index >= 0 && index < part.Count;
            parts.Add(isBelow ? await CopyAsync(part, below => ReplaceAsync(below, index, link)).ConfigureAwait(false) : part);
            index -= part.Count;
        }
        return new ChainPage(parts, [.. page.Ledgers.Select((each, at) => at == index ? link : each)]);
    }

    private async ValueTask<ChainPart> CopyAsync(ChainPart part, Func<ChainPage, ValueTask<ChainPage>> change)
    {
        var page = await pages.ReadAsync(part, cancellationToken).ConfigureAwait(false);
        return await WriteAsync(await change(page).ConfigureAwait(false)).ConfigureAwait(false);
    }

    private ValueTask<ChainPart> WriteAsync(ChainPage page) => pages.WriteAsync(page with { Basis = basis }, epoch, cancellationToken);
}
