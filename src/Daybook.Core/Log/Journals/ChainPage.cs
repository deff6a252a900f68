using System.Text.Json;

namespace Daybook.Core.Log;

/// <summary>A reference to a <see cref="ChainPage"/>, with what a search must know to decide whether to read it.</summary>
/// <param name="Name">Names the page among those of its journal.</param>
/// <param name="Level">0 for a page of links; otherwise one more than the level of the pages that it refers to.</param>
/// <param name="Count">The number of links in and below the page.</param>
/// <param name="First">The offset at which the first of them begins.</param>
/// <param name="Low">The lowest of their ids.</param>
/// <param name="High">The highest of their ids.</param>
/// <param name="Sum">The sum of the ids of their stored ledgers, which lets an opening compare them with the store.</param>
internal sealed record ChainPart(string Name, int Level, long Count, JournalOffset First, long Low, long High, long Sum)
{
    private const int LongestName = 64;

    /// <summary>Whether these could have been written; JSON allows much else.</summary>
    public static bool AreValid(IReadOnlyList<ChainPart> parts) => parts.All(part =>
        part is { Name.Length: > 0 and <= LongestName, Level: >= 0, Count: > 0 and <= int.MaxValue }
        && part.Name.All(c => char.IsAsciiHexDigitLower(c) || c == '-'));
}

/// <summary>
/// A run of a journal's chain: the links below <see cref="Parts"/>, followed by <see cref="Ledgers"/>. A stored page has only one of the
/// two and never changes. The manifest is the root of the tree. Layout in docs/internals/journal-format.md.
/// </summary>
internal sealed record ChainPage(IReadOnlyList<ChainPart> Parts, IReadOnlyList<JournalLedger> Ledgers)
{
    private const int NewestFormat = 1;

    public int Format { get; init; } = NewestFormat;

    /// <summary>The version of the manifest that its writer was about to replace. It keeps a deleted name from being used again.</summary>
    public long? Basis { get; init; }

    /// <summary>The number of links below <see cref="Parts"/>.</summary>
    internal long CountInParts => Parts.Sum(part => part.Count);

    /// <summary>The reference to this page, which must not be empty.</summary>
    public ChainPart Describe(string name) => Parts.Count > 0
        ? new(name, Parts.Max(part => part.Level) + 1, CountInParts, Parts[0].First, Parts.Min(part => part.Low),
            Parts.Max(part => part.High), SumOf(Parts.Select(part => part.Sum)))
        : new(name, 0, Ledgers.Count, Ledgers[0].First, Ledgers.Min(link => link.Id.Value), Ledgers.Max(link => link.Id.Value),
            SumOf(Ledgers.Select(link => link.Stored.Value)));

    /// <summary>A sum that wraps around.</summary>
    public static long SumOf(IEnumerable<long> values) => values.Aggregate(0L, static (sum, value) => unchecked(sum + value));

    public byte[] ToBytes() => JsonSerializer.SerializeToUtf8Bytes(this, JournalManifestJson.Default.ChainPage);

    /// <exception cref="DaybookException"><see cref="ErrorCode.Corrupted"/>, <see cref="ErrorCode.NewerFormat"/>.</exception>
    public static ChainPage Parse(string key, ReadOnlySpan<byte> bytes)
    {
        ChainPage? page;
        try
        {
            page = JsonSerializer.Deserialize(bytes, JournalManifestJson.Default.ChainPage);
        }
        catch (JsonException e)
        {
            throw Damaged(key, e);
        }
        if (page?.Format > NewestFormat)
            throw new DaybookException(ErrorCode.NewerFormat,
                $"The coordination record '{key}' has format {page.Format}; this version reads up to {NewestFormat}.");
        return page is { Parts: { } parts, Ledgers: { } links } && (parts.Count == 0) != (links.Count == 0) && ChainPart.AreValid(parts)
            && !links.Contains(null!) ? page : throw Damaged(key);
    }

    public static DaybookException Damaged(string key, Exception? inner = null) => new(ErrorCode.Corrupted,
        $"The coordination record '{key}', which lists older ledgers of a journal, is damaged. Run 'daybook doctor', or restore the " +
        "book from a backup.", inner);
}
