using System.Text.Json;
using System.Text.Json.Serialization;

namespace Daybook.Core.Log;

/// <summary>What a ledger of a book is for.</summary>
internal enum LedgerPurpose
{
    /// <summary>A link of a journal's chain.</summary>
    Journal,

    /// <summary>A recovery point, beside the chain.</summary>
    RecoveryPoint,

    /// <summary>The files of a plugin, which all processes of the book read.</summary>
    Plugin,

    /// <summary>The records of a link of a chain without their expired events. It counts only once the manifest names it.</summary>
    Rewritten,

    /// <summary>The events of pending timers that truncation carried, beside the chain.</summary>
    Timers,

    /// <summary>A run of the command index. It counts only once the manifest names it.</summary>
    Commands,

    /// <summary>A run of stream heads. It counts only once the manifest names it.</summary>
    Heads,

    /// <summary>Summaries of ranges of the journal. It counts only once the manifest names it.</summary>
    Summaries,
}

/// <summary>
/// Where a ledger belongs: recorded in its metadata when it is created, so that ledgers without records, or with those of another book or
/// time, are recognised, and a chain can be put together from ledgers alone. Layout in docs/internals/journal-format.md.
/// </summary>
internal sealed record LedgerOrigin
{
    public int Format { get; init; } = 1;

    public LedgerPurpose Purpose { get; init; }

    public Guid Book { get; init; }

    /// <summary>How many partitions the book has.</summary>
    public int Partitions { get; init; }

    /// <summary>The book's placement rule; null if it has no groups.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Placement { get; init; }

    public int Partition { get; init; }

    /// <summary>The owner that created it.</summary>
    public Epoch Epoch { get; init; }

    /// <summary>The offset of its first record; for a recovery point, which is written later, 0.</summary>
    public JournalOffset First { get; init; }

    /// <summary>The ledger before it in the chain; null for the first one and for recovery points.</summary>
    public LedgerId? Previous { get; init; }

    /// <summary>The link whose records it has, for a rewritten one.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public LedgerId? Rewrites { get; init; }

    /// <summary>What a ledger of timers stands for.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public TimerLedgerSummary? Timers { get; init; }

    /// <summary>Whether the book may have streams that 0.1.0-preview named. It outlives the loss of the coordination records.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool PreviewNames { get; init; }

    /// <summary>A level that the book had reached, from 0.4.0 on. It outlives the loss of the coordination records.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public Version? Level { get; init; }

    /// <summary>A random id of a side ledger, from level 0.4.0 on. A copy of the book reuses ledger ids, but never this.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public Guid? Token { get; init; }

    public byte[] ToBytes() => JsonSerializer.SerializeToUtf8Bytes(this, JournalManifestJson.Default.LedgerOrigin);

    /// <summary>Null for a ledger that was created without, or by something else.</summary>
    public static LedgerOrigin? TryRead(ReadOnlySpan<byte> metadata)
    {
        if (metadata.IsEmpty)
            return null;
        try
        {
            return JsonSerializer.Deserialize(metadata, JournalManifestJson.Default.LedgerOrigin);
        }
        catch (JsonException)
        {
            return null;
        }
    }
}

/// <summary>Which journal of which book.</summary>
/// <param name="Book">The id of the book.</param>
/// <param name="Partitions">How many partitions it has.</param>
/// <param name="Partition">Whose journal it is.</param>
internal sealed record JournalIdentity(Guid Book, int Partitions, PartitionId Partition)
{
    /// <inheritdoc cref="LedgerOrigin.PreviewNames"/>
    public bool PreviewNames { get; init; }

    public PlacementRule Placement { get; init; } = PlacementRule.Spread;

    /// <summary>The <see cref="JournalManifest.Level"/> that a takeover gives the journal, unless it has a higher one.</summary>
    public Version? Level { get; init; }

    /// <summary>The key of the manifest.</summary>
    public string Key => BookKeys.Manifest(Partition);

    public LedgerOrigin Link(Epoch epoch, JournalOffset first, LedgerId? previous) =>
        Origin(LedgerPurpose.Journal, epoch) with { First = first, Previous = previous };

    public LedgerOrigin Origin(LedgerPurpose purpose, Epoch epoch) => new()
    {
        Purpose = purpose, Book = Book, Partitions = Partitions, Partition = Partition.Value, Epoch = epoch, PreviewNames = PreviewNames,
        Placement = Placement.ToStored(), Level = Level,
    };
}
