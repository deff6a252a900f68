using System.Text.Json;
using System.Text.Json.Serialization;
using Daybook.Coordination;

namespace Daybook.Core.Log;

/// <summary>
/// What the coordinator keeps of a journal: its writer's epoch, its ledgers in order, where it begins, and its newest recovery point.
/// Changed only by compare-and-set; an owner that loses one stops (invariants J2, L20). The older links of a long chain are in pages:
/// <see cref="JournalChain"/> searches them, and <see cref="ManifestRecord"/> reads and writes the whole.
/// </summary>
internal sealed record JournalManifest
{
    private const int RewrittenFormat = 2;

    private const int SealedFormat = 3;

    private const int PagedFormat = 4;

    private const int TimersFormat = 5;

    private const int RunsFormat = 6;

    /// <summary>The newest that can be read: it has a <see cref="Level"/>, which decides what else it may have.</summary>
    private const int NewestFormat = 7;

    /// <summary>The earliest format that has all that the manifest uses.</summary>
    public int Format { get; init; } = 1;

    /// <summary>The level that the journal was raised to; null for 0.2.0. No older release can take the journal over.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public Version? Level { get; init; }

    /// <summary>The level whose formats the owner may write.</summary>
    internal Version WritesAt => Level ?? BookLevels.V02;

    public Epoch Epoch { get; init; }

    /// <summary>The pages with the links before <see cref="Recent"/>; null when there are none.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<ChainPart>? Earlier { get; init; }

    /// <summary>The newest links, among them the last.</summary>
    [JsonPropertyName("ledgers")]
    public IReadOnlyList<JournalLedger> Recent { get; init; } = [];

    /// <summary>All links. It throws for a manifest with pages, so that no caller takes a part of the chain for the whole.</summary>
    internal IReadOnlyList<JournalLedger> Ledgers
    {
        get => Earlier is null ? Recent : throw new InvalidOperationException("The older links are in pages; read the whole manifest.");
        init => (Earlier, Recent) = (null, value);
    }

    /// <summary>The first offset that is still kept.</summary>
    public JournalOffset Start { get; init; }

    /// <summary>Is at least the numbers in all ledgers but the last; null before level 0.5.0.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public SequenceCeiling? Ceiling { get; init; }

    /// <summary>The number of the <see cref="Log.SharedCeiling"/> under which the owner may also promise. Null for a sole owner, and before
    /// level 0.6.0.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public int? SharedCeiling { get; init; }

    /// <summary>The offset after the snapshots that stand for truncated events: without them there are streams without their states.
    /// 0 when there are none.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public JournalOffset States { get; init; }

    /// <summary>Whether re-partitioning made the journal from one with deleted events. A truncation erases that evidence.</summary>
    internal bool BeganWithoutEvents => Start.Value == 0 && States.Value > 0;

    [JsonPropertyName("checkpoint")]
    public RecoveryPoint? RecoveryPoint { get; init; }

    /// <summary>Where the replay of the next owner begins.</summary>
    [JsonIgnore]
    public JournalOffset ReplayStart => RecoveryPoint?.Offset ?? Start;

    /// <summary>What stands for the timers that truncated records had set; null if nothing was truncated, or only by earlier
    /// releases.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public CarriedTimers? Timers { get; init; }

    /// <summary>Whether the pending timers can be recovered from the book alone.</summary>
    internal bool HasAllTimers => Start.Value == 0 || Timers is { IsPartial: false };

    /// <summary>The commands that have left the window; null until it was full for the first time.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public CommandIndex? Commands { get; init; }

    /// <summary>The heads of the streams; null before the first flush, and below level 0.3.0, where the recovery point has them.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public HeadIndex? Heads { get; init; }

    /// <inheritdoc cref="HeadIndex.End"/>
    internal JournalOffset HeadsEnd => Heads?.End ?? default;

    /// <summary>The ledgers with summaries for filtered reads, in order; null when there are none. Only from level 0.3.0 on.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<SummaryLedger>? Summaries { get; init; }

    /// <summary>Ledgers that were truncated and whose deletion may not be done; null when there are none.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<LedgerId>? Truncated { get; init; }

    /// <summary>Side ledgers that are being written or deleted, and may exist; null when there are none. See
    /// <see cref="Log.SideLedgers"/>.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<LedgerId>? Loose { get; init; }

    /// <summary>When the store was last known to have no leaked ledgers of this journal, in Unix seconds. It needs no new format: an
    /// earlier release, which may leak some, drops it.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public long? Swept { get; init; }

    /// <summary>The consumers whose checkpoints no owner has checked since a takeover, each with the end of the journal at that takeover;
    /// null when there are none. It needs no new format: an earlier release, whose consumers would outrun it, drops it.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyDictionary<string, JournalOffset>? Unchecked { get; init; }

    /// <summary>Whether its records are about to go on in another book. An owner that finds it so settles that first
    /// (<see cref="BookSuccession"/>).</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool IsSealed { get; init; }

    /// <summary>The length of a chain that has pages; null for a shorter one.</summary>
    internal long? PagedLength => Earlier?.Sum(part => part.Count) + Recent.Count;

    /// <summary>Every ledger that must exist, or may, in any role.</summary>
    internal IEnumerable<LedgerId> Named =>
        [.. Ledgers.Select(ledger => ledger.Stored), .. Truncated ?? [], .. SideLedgers.Select(each => each.Ledger)];

    /// <summary>The ledgers that it names beside the chain. A rewritten ledger is in the chain once it is named.</summary>
    internal IEnumerable<SideLedger> SideLedgers
    {
        get
        {
            if (RecoveryPoint is { } point)
                yield return new(point.Ledger, LedgerPurpose.RecoveryPoint);
            if (Timers?.Ledger is { } timers)
                yield return new(timers, LedgerPurpose.Timers);
            foreach (var summaries in Summaries ?? [])
                yield return new(summaries.Ledger, LedgerPurpose.Summaries);
            foreach (var run in Runs)
                yield return new(run, LedgerPurpose.Commands);
            foreach (var run in Heads?.Runs ?? [])
                yield return new(run.Layout.Ledger, LedgerPurpose.Heads);
        }
    }

    /// <summary>The ledgers of the command index.</summary>
    internal IEnumerable<LedgerId> Runs => Commands?.Ledgers ?? [];

    /// <summary>A ledger of the chain; null for one that was truncated or never was in it.</summary>
    public JournalLedger? Find(LedgerId ledger) => Ledgers.IndexOf(ledger) is var at and >= 0 ? Ledgers[at] : null;

    /// <summary>Whether a takeover finds every stream: in the records, or in the recovery point and the runs that it needs.</summary>
    internal bool HasAllHeads => RecoveryPoint is { } point ? point.Offset >= Start && !(point.Heads > HeadsEnd) : Start.Value == 0;

    /// <summary>The manifest with fewer runs of heads, and without a recovery point that needs the others.</summary>
    /// <returns>Null if no replay could make up for them, because the journal was truncated.</returns>
    public JournalManifest? WithOnly(HeadIndex? heads) =>
        this with { Heads = heads } is var fewer && !(RecoveryPoint?.Heads > fewer.HeadsEnd) ? fewer
        : Start.Value == 0 ? fewer with { RecoveryPoint = null } : null;

    /// <summary>Whether no event was deleted, and no timers were adopted, since an earlier state of the manifest.</summary>
    public bool HasAllOf(JournalManifest earlier) => Start == earlier.Start && Timers == earlier.Timers
        && Ledgers.All(ledger => earlier.Find(ledger.Id) is not { } before || before.Stored == ledger.Stored);

    public byte[] ToBytes() => JsonSerializer.SerializeToUtf8Bytes(
        Level is not null ? this with { Format = NewestFormat }
        : Commands is { Runs.Count: > 0 } ? this with { Format = RunsFormat }
        : Timers?.Ledger is not null ? this with { Format = TimersFormat }
        : Earlier is not null ? this with { Format = PagedFormat }
        : IsSealed ? this with { Format = SealedFormat }
        : Ledgers.Any(ledger => ledger.Rewritten is not null) ? this with { Format = RewrittenFormat }
        : this, JournalManifestJson.Default.JournalManifest);

    public static JournalManifest Parse(string key, ReadOnlySpan<byte> bytes)
    {
        JournalManifest? manifest;
        try
        {
            manifest = JsonSerializer.Deserialize(bytes, JournalManifestJson.Default.JournalManifest);
        }
        catch (JsonException e)
        {
            throw new DaybookException(ErrorCode.Corrupted, $"The coordination record '{key}' is not a journal record: {e.Message}", e);
        }
        BookLevels.RequireKnown(manifest?.Level);
        if (manifest?.Format > NewestFormat)
            throw new DaybookException(ErrorCode.NewerFormat,
                $"The coordination record '{key}' has format {manifest.Format}; this version reads up to {NewestFormat}.");
        if (manifest?.Recent is null || manifest.Recent.Contains(null!) || manifest is { Earlier: not null, Recent.Count: 0 })
            throw new DaybookException(ErrorCode.Corrupted, $"The coordination record '{key}' names no ledgers.");
        if (!ChainPart.AreValid(manifest.Earlier ?? []))
            throw new DaybookException(ErrorCode.Corrupted, $"The coordination record '{key}' has a damaged reference to older ledgers.");
        if (!SummaryLedger.AreValid(manifest.Summaries ?? []))
            throw new DaybookException(ErrorCode.Corrupted, $"The coordination record '{key}' has a damaged list of summaries.");
        if (manifest.Commands is { IsValid: false })
            throw new DaybookException(ErrorCode.Corrupted, $"The coordination record '{key}' has a damaged list of command runs.");
        if (manifest.Heads is { IsValid: false })
            throw new DaybookException(ErrorCode.Corrupted, $"The coordination record '{key}' has a damaged list of runs of heads.");
        return manifest;
    }
}

/// <summary>One link of the chain.</summary>
/// <param name="Id">The ledger.</param>
/// <param name="First">The offset of its first record.</param>
internal sealed record JournalLedger(LedgerId Id, JournalOffset First)
{
    /// <summary>The ledger that has its records since some of their events expired; null while it has them itself. Locations name
    /// <see cref="Id"/> all the same.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public LedgerId? Rewritten { get; init; }

    /// <summary>The ledger to read.</summary>
    [JsonIgnore]
    public LedgerId Stored => Rewritten ?? Id;
}

/// <summary>A recovery point: a closed ledger that holds everything an owner must know as of an offset.</summary>
/// <param name="Ledger">The ledger it stands in.</param>
/// <param name="Offset">Replay continues here.</param>
internal sealed record RecoveryPoint(LedgerId Ledger, JournalOffset Offset)
{
    /// <summary>How far the <see cref="HeadIndex"/> must reach; null for a recovery point that has the heads itself.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public JournalOffset? Heads { get; init; }
}

[JsonSourceGenerationOptions(
    PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase,
    UseStringEnumConverter = true,
    Converters = [typeof(EpochConverter), typeof(LedgerIdConverter), typeof(JournalOffsetConverter)])]
[JsonSerializable(typeof(JournalManifest))]
[JsonSerializable(typeof(ChainPage))]
[JsonSerializable(typeof(CommandIndex))]
[JsonSerializable(typeof(HeadIndex))]
[JsonSerializable(typeof(LedgerOrigin))]
internal sealed partial class JournalManifestJson : JsonSerializerContext;

/// <summary>Stores a value as the number that it wraps.</summary>
internal abstract class NumberConverter<T>(Func<long, T> wrap, Func<T, long> unwrap) : JsonConverter<T>
{
    public override T Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) => wrap(reader.GetInt64());

    public override void Write(Utf8JsonWriter writer, T value, JsonSerializerOptions options) => writer.WriteNumberValue(unwrap(value));
}

internal sealed class EpochConverter() : NumberConverter<Epoch>(number => new(number), epoch => epoch.Value);

internal sealed class LedgerIdConverter() : NumberConverter<LedgerId>(number => new(number), ledger => ledger.Value);

internal sealed class JournalOffsetConverter() : NumberConverter<JournalOffset>(number => new(number), offset => offset.Value);
