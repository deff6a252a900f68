using System.Net;
using System.Text;
using Daybook.Orleans.Membership;
using Daybook.Servers.Fuzzing;

namespace Daybook.Orleans.Tests.Membership;

/// <summary>A damaged row of the membership table gets a named error.</summary>
public sealed class RowFuzzTests
{
    private static readonly SiloAddress s_silo = SiloAddress.New(IPAddress.Loopback, 11111, 7);
    private static readonly TimeSpan s_ahead = TimeSpan.FromSeconds(3);
    private static readonly byte[] s_heartbeat = Encoding.UTF8.GetBytes("2030-01-01T00:00:00.0000000Z");

    private static readonly MembershipRow s_row = new(Guid.Empty, SiloStatus.Active, "host", "silo", null, 30000, 0, 0, DateTime.UnixEpoch,
        [new Suspicion(s_silo.ToParsableString(), DateTime.UnixEpoch)]);

    [Fact]
    public Task Row() => new Fuzzer(Tier.Size(300, 50_000)) { Mutate = Mutations.OfJson }
        .RunAsync([s_row.ToBytes()], bytes => MembershipRow.Read(s_silo, bytes).ToEntry(s_silo, s_heartbeat, s_ahead));

    [Fact]
    public Task Heartbeat() => new Fuzzer(Tier.Size(100, 20_000)).RunAsync([s_heartbeat], bytes => s_row.ToEntry(s_silo, bytes, s_ahead));
}
