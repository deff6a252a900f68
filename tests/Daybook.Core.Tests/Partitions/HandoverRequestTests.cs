using System.Text;
using Daybook.Core.Log;
using Daybook.Memory;

namespace Daybook.Core.Tests.Partitions;

/// <summary>The forms in which nodes of different releases tell each other whether they can serve.</summary>
public sealed class HandoverRequestTests
{
    private const string Id = "00000000-0000-0000-0000-000000000007";

    private static readonly HandoverRequest s_request = new(new Guid(Id), "a", Impairment.Ledgers, ["c"], 1);

    private readonly MemoryCoordinator _coordinator = new();

    private HandoverRequests Requests => new(_coordinator);

    [Fact]
    public async Task Record_has_its_golden_bytes_and_keeps_the_first_offer()
    {
        await Requests.ReplaceAsync(null, s_request, default);
        await Requests.OfferAsync([s_request.Id], "b", default);
        await Requests.OfferAsync([s_request.Id], "d", default);

        Assert.Equal($$"""[{"id":"{{Id}}","node":"a","impairment":2,"unreachable":["c"],"silent":1,"offeredBy":"b"}]""",
            Encoding.UTF8.GetString((await _coordinator.ReadAsync("handovers"))!.Value.Span));
    }

    [Fact]
    public async Task Slowness_and_failing_work_have_their_golden_bytes()
    {
        await Requests.ReplaceAsync(null, s_request with { IsSlow = true, Failing = ["takeovers"], Lacking = ["a", "b"] }, default);

        Assert.EndsWith(""","offeredBy":null,"isSlow":true,"failing":["takeovers"],"lacking":["a","b"]}]""",
            Encoding.UTF8.GetString((await _coordinator.ReadAsync("handovers"))!.Value.Span), StringComparison.Ordinal);
    }

    [Fact]
    public void Status_has_its_golden_bytes_and_ignores_unknown_members()
    {
        const string Members = $"\"book\":\"{Id}\"," + """
            "location":"db","sink":"s","isAdmitted":true,"isProven":true,"hasWithdrawn":true,"impairment":1,"categories":["a"],
            """ + "\"missing\":[\"b\"],\"claimed\":\"CA==\"";

        var status = NodeStatus.Read(Encoding.UTF8.GetBytes($"{{\"later\":1,{Members}}}"));

        Assert.Equal($"{{{Members}}}", Encoding.UTF8.GetString(status.ToBytes()));
        Assert.Equal((false, true), (status.Wants(new PartitionId(0)), status.Wants(new PartitionId(1))));
        Assert.False(status.HasBookOf(status with { Location = "copy" }));
    }

    [Fact]
    public void Node_that_lacks_aggregates_replaces_only_a_node_that_accepts_no_commands()
    {
        HandoverRequest[] stored = [s_request, s_request with { Id = Guid.NewGuid(), Impairment = Impairment.ReadModels }];
        var (machine, complete) = (new HandoverMachine(Guid.NewGuid), new NodeReach("b", [], 0));

        Assert.Equal(2, machine.Answerable(stored, null, complete, default).Length);
        Assert.Equal([s_request.Id], machine.Answerable(stored, null, complete with { Mismatch = "It lacks x." }, default));
    }

    [Theory]
    [InlineData("")]
    [InlineData("null")]
    [InlineData("{}")]
    [InlineData("[null,{}]")]
    [InlineData("[{\"id\":7")]
    public async Task Damaged_record_is_replaced_by_the_next_request(string stored)
    {
        await _coordinator.CreateAsync("handovers", Encoding.UTF8.GetBytes(stored));

        await Requests.ReplaceAsync(null, s_request, default);

        Assert.Equal(s_request.Id, Assert.Single(await Requests.ReadAsync(default)).Id);
    }

    [Fact]
    public async Task Requests_of_killed_nodes_never_fill_the_record()
    {
        var large = s_request with { Unreachable = [.. Enumerable.Repeat(new string('s', 64), HandoverRequests.MostUnreachable)] };
        for (var i = 0; i < 200; i++)
            await Requests.ReplaceAsync(null, large with { Id = Guid.NewGuid(), Silent = i }, default);

        Assert.Equal(199, (await Requests.ReadAsync(default))[^1].Silent);
        Assert.InRange((await _coordinator.ReadAsync("handovers"))!.Value.Length, 1, 48 * 1024);
    }
}
