using Daybook.Core.Common;
using Daybook.Core.Log;
using Daybook.Core.Rpc;
using Daybook.Projections;

namespace Daybook.Core.Tests.Records;

/// <summary>Pins the requests for all bounds and all new records of a process, and those about leads and current queries.</summary>
public sealed class ProcessRequestBytesTests
{
    private readonly OwnerBoundsRpc _request = new(new(3), new(2, 9));

    [Fact]
    public void Request_keeps_its_kind_and_arguments()
    {
        using var encoder = new RecordEncoder();

        _request.Write(encoder);

        Assert.Equal("38 03020900000000000000", $"{(int)_request.Kind} {Convert.ToHexString(encoder.WrittenSpan)}");
    }

    [Fact]
    public void Request_for_records_keeps_its_kind_and_arguments()
    {
        var request = new OwnerStepsRpc(new(3), new() { [new(3)] = new(5), [new(7)] = new(1) });
        using var encoder = new RecordEncoder();

        request.Write(encoder);

        Assert.Equal("39 030203050701", $"{(int)request.Kind} {Convert.ToHexString(encoder.WrittenSpan)}");
    }

    [Fact]
    public void Response_with_records_keeps_its_form()
    {
        var decoder = new RecordDecoder(Convert.FromHexString("02" + "0309020800" + "070100"));

        var found = new OwnerStepsRpc(new(3), []).ReadResponse(ref decoder);

        Assert.True(decoder.AtEnd);
        Assert.Equal((9L, 8L), (found[new(3)].Head.Value, found[new(3)].Batch!.Next.Value));
        Assert.Equal(new OwnedSteps(new(1), null), found[new(7)]);
    }

    [Fact]
    public void Request_for_a_lead_keeps_its_kind_and_arguments()
    {
        var request = new LeadRpc(new(3), "ab");
        using var encoder = new RecordEncoder();

        request.Write(encoder);

        Assert.Equal("40 03026162", $"{(int)request.Kind} {Convert.ToHexString(encoder.WrittenSpan)}");
        var response = new RecordDecoder([5]);
        Assert.Equal(new PartitionId(5), request.ReadResponse(ref response));
    }

    [Fact]
    public void Request_for_ends_keeps_its_form_and_that_of_its_response()
    {
        var request = new EndsRpc(new(3), awaitsParticipants: true);
        using var encoder = new RecordEncoder();

        request.Write(encoder);

        Assert.Equal("50 0301", $"{(int)request.Kind} {Convert.ToHexString(encoder.WrittenSpan)}");
        var response = new RecordDecoder([3, 9, 7, 0]);
        Assert.Equal(new() { [new(3)] = new(9), [new(7)] = new(0) }, request.ReadResponse(ref response));
    }

    [Fact]
    public void Request_to_reach_a_target_keeps_its_form_and_that_of_its_response()
    {
        var request = new ReachRpc(new(3), new("ab", 2), BuildTarget.Command(new(new(4), new(6))));
        using var encoder = new RecordEncoder();

        request.Write(encoder);

        Assert.Equal("51 030261620202010406", $"{(int)request.Kind} {Convert.ToHexString(encoder.WrittenSpan)}");
        var reached = new RecordDecoder([3, 1, 8, 0]);
        Assert.Equal([new(8), new(0)], request.ReadResponse(ref reached).Stored!);
        var declined = new RecordDecoder([5, 0]);
        Assert.Equal(new Reached(new(5), null), request.ReadResponse(ref declined));
    }

    [Fact]
    public void Shared_wait_keeps_its_form_and_that_of_its_response()
    {
        var request = new SharedWaitRpc(new(3), new("ab", 2), [new(new(4), new(6)), new(new(7), new(-1))]);
        using var encoder = new RecordEncoder();

        request.Write(encoder);

        Assert.Equal("48 030261620204070700", $"{(int)request.Kind} {Convert.ToHexString(encoder.WrittenSpan)}");
        var response = new RecordDecoder([0, 1]);
        Assert.Equal([false, true], request.ReadResponse(ref response));
        Assert.Empty(request.ReadResponse(ref response));
    }

    [Fact]
    public void Request_for_statuses_keeps_its_form_and_that_of_its_response()
    {
        var request = new BuildStatusesRpc(new(3), new("ab", 2), 1, [new(4), new(7)]);
        using var encoder = new RecordEncoder();

        request.Write(encoder);

        Assert.Equal("43 0302616202010407", $"{(int)request.Kind} {Convert.ToHexString(encoder.WrittenSpan)}");
        var response = new RecordDecoder(Convert.FromHexString("09050600000000000000" + "0000" + "09010200000000000000" + "0000"));
        Assert.Equal([(4, 5L), (7, 1L)], request.ReadResponse(ref response).Select(each => (each.Partition.Value, each.Checkpoint.Value)));
        Assert.True(response.AtEnd);
    }

    [Fact]
    public void Request_for_a_snapshot_keeps_its_form_and_that_of_its_response()
    {
        var request = new SnapshotStateRpc(new(3), new("wallet/a"), Engine.Books.Builder().BuildModel().Aggregate(typeof(Engine.Wallet)));
        using var encoder = new RecordEncoder();

        request.Write(encoder);

        Assert.Equal("49 030877616C6C65742F61", $"{(int)request.Kind} {Convert.ToHexString(encoder.WrittenSpan)}");
        var response = new RecordDecoder([5, 0]);
        Assert.True(request.ReadResponse(ref response) is { Version: 5, State: null });
    }

    [Fact]
    public void Response_keeps_its_form()
    {
        var decoder = new RecordDecoder(Convert.FromHexString("02" + "0305020900000000000000" + "0701020800000000000000"));

        var bounds = _request.ReadResponse(ref decoder);

        Assert.True(decoder.AtEnd);
        Assert.Equal([3, 7], bounds.Keys.Select(partition => partition.Value));
        Assert.Equal([new SequenceBound(new(5), new(2, 9)), new SequenceBound(new(1), new(2, 8))], bounds.Values);
    }
}
