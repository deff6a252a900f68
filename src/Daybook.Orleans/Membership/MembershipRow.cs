using System.Globalization;
using System.Text;
using System.Text.Json;
using System.Text.Json.Serialization;

namespace Daybook.Orleans.Membership;

/// <summary>
/// A silo's row as it is stored, with an id of its last write, so that one whose answer was lost can be found. The time of the silo's last
/// sign of life is stored beside it, because that changes without the table's version.
/// </summary>
internal sealed record MembershipRow(
    Guid Write, SiloStatus Status, string HostName, string SiloName, string? RoleName, int ProxyPort, int UpdateZone, int FaultZone,
    DateTime StartTime,
    IReadOnlyList<Suspicion> Suspicions)
{
    /// <param name="entry">The row as Orleans has it.</param>
    /// <param name="write">Identifies the write.</param>
    /// <param name="ahead">How far the table's clock is ahead of that of Orleans.</param>
    public static MembershipRow Of(MembershipEntry entry, Guid write, TimeSpan ahead) => new(
        write, entry.Status, entry.HostName, entry.SiloName, entry.RoleName, entry.ProxyPort, entry.UpdateZone, entry.FaultZone,
        entry.StartTime + ahead,
        [.. (entry.SuspectTimes ?? []).Select(suspicion => new Suspicion(suspicion.Item1.ToParsableString(), suspicion.Item2 + ahead))]);

    /// <exception cref="DaybookException"><see cref="ErrorCode.Corrupted"/>.</exception>
    public static MembershipRow Read(SiloAddress silo, byte[] data)
    {
        try
        {
            return JsonSerializer.Deserialize(data, MembershipJson.Default.MembershipRow) is { Suspicions: not null } row
                && Enum.IsDefined(row.Status) && row.Suspicions.All(suspicion => suspicion is { By: not null })
                ? row
                : throw new JsonException("A member is missing or out of range.");
        }
        catch (JsonException e)
        {
            throw Damaged(silo, e);
        }
    }

    /// <inheritdoc cref="Of"/>
    public static byte[] Heartbeat(MembershipEntry entry, TimeSpan ahead) =>
        Encoding.UTF8.GetBytes((entry.IAmAliveTime + ahead).ToString("O", CultureInfo.InvariantCulture));

    public byte[] ToBytes() => JsonSerializer.SerializeToUtf8Bytes(this, MembershipJson.Default.MembershipRow);

    /// <summary>The row as Orleans has it.</summary>
    /// <exception cref="DaybookException"><see cref="ErrorCode.Corrupted"/>: a time or an address is not valid.</exception>
    public MembershipEntry ToEntry(SiloAddress silo, byte[] heartbeat, TimeSpan ahead)
    {
        try
        {
            return new()
            {
                SiloAddress = silo, Status = Status, HostName = HostName, SiloName = SiloName, RoleName = RoleName, ProxyPort = ProxyPort,
                UpdateZone = UpdateZone, FaultZone = FaultZone, StartTime = StartTime - ahead,
                IAmAliveTime = DateTime.Parse(
                    Encoding.UTF8.GetString(heartbeat), CultureInfo.InvariantCulture, DateTimeStyles.RoundtripKind) - ahead,
                SuspectTimes = [.. Suspicions.Select(
                    suspicion => Tuple.Create(SiloAddress.FromParsableString(suspicion.By), suspicion.At - ahead))],
            };
        }
        catch (Exception e) when (e is FormatException or OverflowException or ArgumentException)
        {
            throw Damaged(silo, e);
        }
    }

    private static DaybookException Damaged(SiloAddress silo, Exception why) => new(ErrorCode.Corrupted,
        $"The row of silo {silo.ToParsableString()} in the membership table is damaged. Stop that silo if it is running, and delete the " +
        $"row's nodes in ZooKeeper. {why.Message}", why);
}

/// <summary>A silo's vote that another one is dead.</summary>
internal sealed record Suspicion(string By, DateTime At);

[JsonSourceGenerationOptions(PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase, UseStringEnumConverter = true)]
[JsonSerializable(typeof(MembershipRow))]
internal sealed partial class MembershipJson : JsonSerializerContext;
