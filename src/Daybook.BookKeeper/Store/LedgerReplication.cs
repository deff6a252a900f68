using System.Text.Json;
using System.Text.Json.Serialization;
using Daybook.BookKeeper.Placement;
using Daybook.BookKeeper.Quorums;

namespace Daybook.BookKeeper.Store;

/// <summary>How bookies are chosen. The names are stored.</summary>
internal enum RackPolicy
{
    None,
    Spread,
    Strict,
    Acks,

    /// <summary>The application's own <see cref="IEnsemblePlacement"/>, which the tool cannot run.</summary>
    Custom,
}

/// <summary>The quorums and rack policy that a book records. The JSON is described in docs/internals/journal-format.md.</summary>
internal sealed record LedgerReplication(int Format, int Ensemble, int WriteQuorum, int AckQuorum, bool AllowSmallerEnsembles,
    DigestType Digest, RackPolicy RackPolicy, int MinRacks, IReadOnlyDictionary<string, string> Racks)
{
    private const int CurrentFormat = 1;
    private const int DefaultMinRacks = 2;

    public static LedgerReplication Default { get; } = Of(new BookKeeperStoreOptions(), null, [], null);

    [JsonIgnore]
    public bool UsesRacks => RackPolicy is RackPolicy.Spread or RackPolicy.Strict or RackPolicy.Acks;

    /// <summary>The settings of an application. Its map of racks is code, so the result for each known bookie is recorded.</summary>
    public static LedgerReplication Of(
        BookKeeperStoreOptions store, IEnsemblePlacement? placement, IEnumerable<BookieId> registered, LedgerReplication? earlier)
    {
        var (aware, racks) = (placement as RackAwarePlacement, new SortedDictionary<string, string>(StringComparer.Ordinal));
        foreach (var bookie in registered.Select(each => each.Value).Union(earlier?.Racks.Keys ?? []))
        {
            if (aware is not null && (aware.FindRack(new BookieId(bookie)) ?? earlier?.Racks.GetValueOrDefault(bookie)) is { } rack)
                racks[bookie] = rack;
        }
        var policy = placement switch
        {
            null or SpreadPlacement => RackPolicy.None,
            RackAwarePlacement { AcksSpanRacks: true } => RackPolicy.Acks,
            RackAwarePlacement { Strict: true } => RackPolicy.Strict,
            RackAwarePlacement => RackPolicy.Spread,
            _ => RackPolicy.Custom,
        };
        return new(CurrentFormat, store.Ensemble, store.WriteQuorum, store.AckQuorum, store.AllowSmallerEnsembles, store.Digest, policy,
            aware?.MinRacks ?? DefaultMinRacks, racks);
    }

    /// <returns>Null if the record is empty, damaged or of another format.</returns>
    public static LedgerReplication? TryParse(ReadOnlySpan<byte> record)
    {
        try
        {
            return !record.IsEmpty && JsonSerializer.Deserialize(record, ReplicationJson.Default.LedgerReplication) is { } parsed
                && parsed.IsValid() ? parsed : null;
        }
        catch (JsonException)
        {
            return null;
        }
    }

    public static DaybookException Unreadable() => new(ErrorCode.Corrupted,
        "The book's record of its quorums and racks is damaged or from a newer release. Restart the application, which writes it " +
        "again, or pass --quorums and --rack-policy if the command has them.");

    public byte[] ToBytes() => JsonSerializer.SerializeToUtf8Bytes(this, ReplicationJson.Default.LedgerReplication);

    public BookKeeperStoreOptions ApplyTo(BookKeeperStoreOptions store) => store with
    {
        Ensemble = Ensemble, WriteQuorum = WriteQuorum, AckQuorum = AckQuorum, AllowSmallerEnsembles = AllowSmallerEnsembles,
        Digest = Digest,
    };

    /// <returns>Null for random placement.</returns>
    public RackAwarePlacement? NewPlacement() => !UsesRacks ? null
        : new(RackOf) { MinRacks = MinRacks, Strict = RackPolicy == RackPolicy.Strict, AcksSpanRacks = RackPolicy == RackPolicy.Acks };

    /// <summary>A default rack for unknown bookies would count as an additional rack.</summary>
    private string RackOf(BookieId bookie) => Racks.GetValueOrDefault(bookie.Value) ?? throw new DaybookException(ErrorCode.InvalidArgument,
        $"no rack is recorded for bookie {bookie}. Pass --rack {bookie}=RACK, or start the application, which records it");

    private bool IsValid() => this is { Format: CurrentFormat, MinRacks: > 0 } && Enum.IsDefined(Digest) && Enum.IsDefined(RackPolicy)
        && new QuorumSizes(Ensemble, WriteQuorum, AckQuorum).Problem is null;
}

[JsonSourceGenerationOptions(PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase, UseStringEnumConverter = true,
    RespectNullableAnnotations = true, RespectRequiredConstructorParameters = true)]
[JsonSerializable(typeof(LedgerReplication))]
internal sealed partial class ReplicationJson : JsonSerializerContext;
