using System.Text;
using Daybook.Core.Common;
using Daybook.Core.Log;
using Daybook.Core.Rpc;
using Daybook.Projections;

namespace Daybook.Core.Tests.Records;

/// <summary>Golden bytes of what level 0.5.0 stores and sends.</summary>
public sealed class LevelFiveBytesTests
{
    private const string Entry = "DB0A80009FB0D0B004000000000000000A000000000000000300000033000000"
        + "010000000701000000070100000007000000000200000064000000000000000200000003000000070000000000000002000000";

    private const string Id = "11111111111111111111111111111111";

    private static readonly CommandId s_id = new(Guid.Parse(Id));

    [Fact]
    public void Entry_ends_with_its_sequence_numbers()
    {
        using var built = new EntryBuilder(default, 0, new JournalOffset(10), new RecordEncoder());
        for (var i = 0; i < 3; i++)
        {
            built.Begin(RecordKind.End);
            built.Complete();
        }

        built.Number(new Epoch(4), new NumberRun(0, new(2, 100)), new NumberRun(2, new(3, 7)));

        Assert.Equal(Entry, Convert.ToHexString(built.Bytes.Span));
    }

    [Fact]
    public void Each_record_has_the_number_of_its_run()
    {
        var bytes = Convert.FromHexString(Entry);

        var entry = new JournalEntry(default, 0, EntryFrame.Open(bytes, default, default), bytes);

        Assert.Equal([32, 37, 42], entry.Places());
        Assert.Equal([new(2, 100), new(2, 100), new(3, 7)], Enumerable.Range(10, 3).Select(at => entry.NumberAt(new JournalOffset(at))));
    }

    [Fact]
    public void Manifest_has_the_ceiling() => Assert.Contains(
        ""","ceiling":{"era":2,"ticks":9,"holder":1}""",
        Encoding.UTF8.GetString(new JournalManifest { Ceiling = new(2, 9, 1) }.ToBytes()), StringComparison.Ordinal);

    [Theory]
    [InlineData("oc2.9:", ProjectionOrder.ByCommand, false)]
    [InlineData("or2.9:", ProjectionOrder.ByRecord, false)]
    [InlineData("ox2.9:", ProjectionOrder.ByRecord, true)]
    public void Position_of_a_build_begins_with_its_view(string text, ProjectionOrder view, bool hasLeft)
    {
        var (mark, position) = (new OrderMark(view, hasLeft, new(2, 9)), TransactionPosition.At(s_id.Value, [new(1), new(2)]));

        Assert.Equal(text, mark.ToString());
        Assert.Equal((mark, position), OrderMark.Parse($"{text}{position}"));
    }

    [Fact]
    public void Frame_ends_with_the_clock() => Assert.Equal(
        "01000102000C020000000900000000000000", Convert.ToHexString(new LetterFrame(default, []) { Clock = new(2, 9) }.ToBytes()));

    [Fact]
    public void Header_has_the_receipt_of_its_request() => Assert.Equal(
        Id + "050000000000000020140000000F646179626F6F6B2E7265717565737403616263",
        HexOf(new CommandHeader(s_id, 5, new CommandOptions(), 0) { Receipt = "abc" }.Write));

    [Fact]
    public void Requests_keep_their_kinds_and_arguments()
    {
        var (to, other) = (new PartitionId(3), new PartitionId(1));
        RpcRequest[] requests =
        [
            new IdSurveyRpc(to, [new(s_id, 5, other)]), new RecordedCommandRpc(to, s_id, 5), new BoundRpc(to, new(2, 9)),
            new OrderedBuildRpc(to, new(new("a", 2), 4, RunnerCommand.Status, new(other, new(7)))),
            new TurnRpc(to, new("a", other, new(2, 9))), new BarrierRpc(to, "a"),
        ];

        Assert.Equal(
            [
                $"29 0301{Id}0501", $"30 03{Id}05", "31 03020900000000000000", "32 0301610204060108", "33 03016101020900000000000000",
                "35 030161",
            ],
            requests.Select(request => $"{(int)request.Kind} {HexOf(request.Write)}"));
    }

    [Fact]
    public void Requests_of_readers_and_operators_keep_their_bytes() => Assert.Equal((34, 119, "03020507"),
        ((int)RpcKind.LastRemoval, (int)SubscriptionsQuery.Number, HexOf(new SubscriptionsQuery(new(3), [5, 7]).Write)));

    private static string HexOf(Action<RecordEncoder> write)
    {
        using var encoder = new RecordEncoder();
        write(encoder);
        return Convert.ToHexString(encoder.WrittenSpan);
    }
}
