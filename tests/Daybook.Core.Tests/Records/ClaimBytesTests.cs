using System.Text;
using Daybook.Core.Common;
using Daybook.Core.Log;
using Daybook.Core.Partition;
using Daybook.Core.Rpc;

namespace Daybook.Core.Tests.Records;

/// <summary>Pins the claims of command ids, which level 0.6.0 adds. Books hold these bytes, so a failure is never fixed here.</summary>
public sealed class ClaimBytesTests
{
    private const string Id = "67452301AB89EF7D8123456789ABCDEF";
    private const string Key = "67452301AB89117D44239249D426A4C2";
    private const long Time = 0x0102030405060708;

    private static readonly CommandId s_id = new(Guid.Parse("01234567-89ab-7def-8123-456789abcdef"));
    private static readonly CommandId s_key = new(Guid.Parse("01234567-89ab-7d11-4423-9249d426a4c2"));
    private static readonly Claimant[] s_claimants = [new(new(7), new(130)), new(new(3), new(1))];

    [Fact]
    public void Id_keeps_its_key_and_its_home()
    {
        Assert.Equal(s_key, IdHome.KeyOf(s_id));
        Assert.Equal(79, IdHome.PartitionOf(s_key, new PartitionMap(96)).Value);
        Assert.Equal(3394, IdHome.PartitionOf(s_key, new PartitionMap(4096)).Value);
    }

    [Theory]
    [InlineData(0, Key + "0807060504030201" + "00" + "02" + "078201" + "0301")]
    [InlineData(5, Key + "0807060504030201" + "20" + "10000000" + "0D646179626F6F6B2E6361757365" + "0135" + "02" + "078201" + "0301")]
    public void Record_keeps_its_bytes_and_is_no_command(long causedAt, string pinned)
    {
        using var encoder = new RecordEncoder();

        ClaimRecord.Write(encoder, s_key, Time, causedAt, s_claimants);

        Assert.Equal(pinned, Convert.ToHexString(encoder.WrittenSpan));
        var read = new JournalRecord((RecordKind)13, Convert.FromHexString(pinned));
        read.ThrowIfUnknown(default);
        Assert.True(read.IsClaim && !read.HasOutcome && !read.IsOrdered && read.Time is null);
        Assert.Equal((s_key, Time, causedAt), (read.Claim.Header.Id, read.Claim.Header.Ticks, read.Claim.Header.CausedAt));
        Assert.Equal(s_claimants, read.Claim.Claimants());
    }

    [Fact]
    public void Entry_with_a_claim_has_its_bit()
    {
        using var encoder = new RecordEncoder();

        ClaimRecord.Write(encoder, s_key, Time, causedAt: 0, s_claimants);

        Assert.Equal(0x0100, (int)encoder.Features);
    }

    [Fact]
    public void Period_keeps_its_form()
    {
        const string Pinned =
            """{"format":1,"book":"01234567-89ab-7def-8123-456789abcdef","generation":2,"state":"On","since":1700000000,"age":600000}""";
        var period = new ClaimPeriod(s_id.Value, 2, ClaimState.On) { Since = 1_700_000_000, Age = 600_000 };

        Assert.Equal(Pinned, Encoding.UTF8.GetString(period.ToBytes()));
        Assert.Equal(period, CheckRecords.Parse(new("checks/id-claims", period.ToBytes(), 0), ClaimPeriodJson.Default.ClaimPeriod));
        Assert.Equal(["Off", "Checking", "On", "Always"], Enum.GetNames<ClaimState>());
    }

    [Fact]
    public void Requests_keep_their_kinds_and_arguments()
    {
        var query = new IdQuery(s_id, 5, new(3));

        Assert.Equal($"44 02{Key}0501078201", Describe(new ClaimRpc(new(2), new IdClaim(s_key, 5, s_claimants[0]))));
        Assert.Equal($"44 02{Key}0500", Describe(new ClaimRpc(new(2), new IdClaim(s_key, 5, null))));
        Assert.Equal($"45 078201{Id}0503", Describe(new ClaimantRpc(s_claimants[0], query)));
        Assert.Equal($"46 0201{Id}0503", Describe(new IdSurveyRpc(new(2), [query], isClaiming: true)));
    }

    [Fact]
    public void Responses_keep_their_forms()
    {
        var decoder = new RecordDecoder(Convert.FromHexString("020782010301" + "01020001"));

        Assert.Equal(s_claimants, new ClaimRpc(new(2), default).ReadResponse(ref decoder));
        var survey = new IdSurveyRpc(new(2), [], isClaiming: true).ReadResponse(ref decoder);

        Assert.Equal([new PartitionId(2)], survey.Covered);
        Assert.True(survey.IsClaiming && decoder.AtEnd);
    }

    private static string Describe(RpcRequest request)
    {
        using var encoder = new RecordEncoder();
        request.Write(encoder);
        return $"{(int)request.Kind} {Convert.ToHexString(encoder.WrittenSpan)}";
    }
}
