using System.Collections.Immutable;
using System.Globalization;
using System.Text.Json;
using System.Text.Json.Serialization;
using Daybook.Orleans.Membership;

namespace Daybook.Orleans.Replicas;

/// <summary>The membership table as it is stored, in one coordination record. The layout is in docs/internals/journal-format.md.</summary>
/// <param name="Format">The number of the layout.</param>
/// <param name="Version">Rises with every change other than a heartbeat.</param>
/// <param name="Members">The rows, in the order of their last change.</param>
internal sealed record MemberList(int Format, int Version, ImmutableList<Member> Members)
{
    public const string Key = "replicas/members";

    private const int CurrentFormat = 1;

    /// <summary>A crash loop must not outgrow the record.</summary>
    private const int MostDead = 32;

    public static MemberList Empty { get; } = new(CurrentFormat, 0, []);

    [JsonIgnore]
    public IEnumerable<Member> Living => Members.Where(member => member.Status != SiloStatus.Dead);

    /// <exception cref="DaybookException"><see cref="ErrorCode.Corrupted"/>, <see cref="ErrorCode.NewerFormat"/>.</exception>
    public static MemberList Parse(ReadOnlyMemory<byte> bytes)
    {
        try
        {
            using var json = JsonDocument.Parse(bytes);
            if (json.RootElement.GetProperty("format").GetInt32() is > CurrentFormat and var format)
                throw new DaybookException(ErrorCode.NewerFormat,
                    $"The coordination record '{Key}' has format {format}; this version reads {CurrentFormat}.");
            var list = json.Deserialize(MemberJson.Default.MemberList)!;
            _ = list.ToTable(_ => true); // parses the addresses
            return list;
        }
        catch (Exception e) when (e is not DaybookException)
        {
            throw new DaybookException(ErrorCode.Corrupted,
                $"The coordination record '{Key}', which lists the replicas, is damaged. Stop all replicas and delete it. {e.Message}", e);
        }
    }

    public static string ETagOf(int version) => version.ToString(CultureInfo.InvariantCulture);

    public byte[] ToBytes() => JsonSerializer.SerializeToUtf8Bytes(this, MemberJson.Default.MemberList);

    public Member? Find(SiloAddress silo) => Members.Find(member => member.Silo == silo.ToParsableString());

    /// <summary>The next version, with a row added or replaced.</summary>
    public MemberList With(Member changed)
    {
        var members = Members.RemoveAll(member => member.Silo == changed.Silo).Add(changed with { Version = Version + 1 });
        var forgotten = members.Where(member => member.Status == SiloStatus.Dead).SkipLast(MostDead);
        return this with { Version = Version + 1, Members = members.RemoveRange(forgotten) };
    }

    /// <summary>The next version, with a replica declared dead; null if it is not among the living.</summary>
    public MemberList? WithDead(SiloAddress silo) =>
        Find(silo) is { Status: not SiloStatus.Dead } row ? With(row with { Status = SiloStatus.Dead }) : null;

    /// <summary>The next version, without some rows; null if there are no such rows.</summary>
    public MemberList? Without(Predicate<Member> match) =>
        Members.Exists(match) ? this with { Version = Version + 1, Members = Members.RemoveAll(match) } : null;

    public MembershipTableData ToTable(Func<Member, bool> includes) => new(
        [.. Members.Where(includes).Select(member => Tuple.Create(member.ToEntry(), ETagOf(member.Version)))],
        new TableVersion(Version, ETagOf(Version)));
}

/// <summary>A replica's row. <see cref="Version"/> is that of the table at the row's last change.</summary>
internal sealed record Member(
    string Silo, int Version, SiloStatus Status, bool Spreads, string? HostName, string? SiloName, int ProxyPort, DateTime StartTime,
    DateTime AliveTime, IReadOnlyList<Suspicion> Suspicions)
{
    [JsonIgnore]
    public SiloAddress Address => SiloAddress.FromParsableString(Silo);

    public static Member Of(MembershipEntry entry, bool spreads) => new(
        entry.SiloAddress.ToParsableString(), 0, entry.Status, spreads, entry.HostName, entry.SiloName, entry.ProxyPort, entry.StartTime,
        entry.IAmAliveTime, [.. (entry.SuspectTimes ?? []).Select(vote => new Suspicion(vote.Item1.ToParsableString(), vote.Item2))]);

    public MembershipEntry ToEntry() => new()
    {
        SiloAddress = Address, Status = Status, HostName = HostName!, SiloName = SiloName!, ProxyPort = ProxyPort, StartTime = StartTime,
        IAmAliveTime = AliveTime,
        SuspectTimes = [.. Suspicions.Select(vote => Tuple.Create(SiloAddress.FromParsableString(vote.By), vote.At))],
    };
}

[JsonSourceGenerationOptions(PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase, UseStringEnumConverter = true)]
[JsonSerializable(typeof(MemberList))]
internal sealed partial class MemberJson : JsonSerializerContext;
