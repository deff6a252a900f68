using Daybook.Core.Rpc;
using Daybook.Servers.Fuzzing;

namespace Daybook.Core.Tests.Routing;

/// <summary>Processes of two releases exchange these bytes.</summary>
public sealed class LetterFrameTests
{
    private const string Golden = "01" + "020602" + "07" + "01AC0202AABB" + "010010" + "0100000000000000" + "2C01000000000000"
        + "020701CC" + "020800" + "030001DD" + "040000" + "050000";

    private static readonly Claim[] s_claims = [Claim.Owning, Claim.Waiting, Claim.None, Claim.None, Claim.Owning];

    [Fact]
    public void Frame_keeps_the_bytes_of_level_0_3_0()
    {
        Letter[] letters =
        [
            new(LetterKind.Request, 300, [0xAA, 0xBB]), Letter.Inquiry([1, 300]), new(LetterKind.Response, 7, [0xCC]),
            new(LetterKind.Response, 8, []), new(LetterKind.Message, 0, [0xDD]), Letter.Probe, Letter.Notice,
        ];
        var written = new LetterFrame(Claims.Of(s_claims.Length, partition => s_claims[partition.Value]), letters);
        var read = LetterFrame.Read(Convert.FromHexString(Golden));

        Assert.Equal(Golden, Convert.ToHexString(written.ToBytes()));
        Assert.Equal(Golden, Convert.ToHexString(read.ToBytes()));
        Assert.Equal(s_claims, Enumerable.Range(0, s_claims.Length).Select(partition => read.Claims[partition]));
        Assert.Equal([1, 300], read.Letters[1].Inquired());
    }

    [Fact]
    public void Refusal_keeps_its_bytes()
    {
        var bytes = LetterFrame.RefusalFor(new DaybookException(ErrorCode.NewerFormat, "no"));

        Assert.Equal("001B026E6F", Convert.ToHexString(bytes));
        Assert.Equal(ErrorCode.NewerFormat, LetterFrame.ReadRefusal(bytes).Code);
    }

    [Fact]
    public Task Damaged_frame_gets_a_named_error() =>
        new Fuzzer(Tier.Size(300, 20_000)).RunAsync([Convert.FromHexString(Golden)], bytes => LetterFrame.Read(bytes));
}
