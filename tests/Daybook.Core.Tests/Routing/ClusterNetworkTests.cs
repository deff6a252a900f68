using Daybook.Core.Rpc;
using Daybook.Servers;
using Daybook.Testing.Time;

namespace Daybook.Core.Tests.Routing;

/// <summary>One process on the route. The test plays the others.</summary>
public sealed class ClusterNetworkTests : IDisposable
{
    private readonly ManualTime _time = new();
    private readonly LogLines _log = new();
    private readonly Network _network;

    public ClusterNetworkTests() => _network = new Network(_time, _log);

    [Fact]
    public void Owner_wins_over_a_process_that_waits_and_the_later_owner_over_the_earlier()
    {
        Assert.Equal("a", State("a", Claim.Waiting));
        Assert.Equal("b", State("b", Claim.Owning));
        Assert.Equal("b", State("c", Claim.Waiting));
        Assert.Equal("c", State("c", Claim.Owning));
        Assert.Equal("c", State("b", Claim.Owning));
        Assert.Equal("b", State("c", Claim.None));
        Assert.Equal("a", State("b", Claim.None));
    }

    [Fact]
    public async Task Frame_that_says_NotOwner_corrects_the_table()
    {
        State("a", Claim.Owning);
        State("b", Claim.Waiting);
        var error = ResponseError.ToBytes(new DaybookException(ErrorCode.NotOwner, "It moves."));
        var response = _network.AskAsync(default, [1], Wait.Limit).AsTask();

        Assert.Equal("b", State("a", Claim.None, new Letter(LetterKind.Response, 1, error)));
        Assert.Equal(error, await response);
    }

    [Fact]
    public void Open_requests_go_to_a_new_owner_as_soon_as_it_announces_itself()
    {
        State("a", Claim.Owning);
        _ = _network.AskAsync(default, [1], Wait.Limit).AsTask();
        Pass(RouteTimes.Probe);
        _network.Sent.Clear();

        State("b", Claim.Owning);

        var (peer, frame) = Assert.Single(_network.Sent);
        Assert.Equal(("b", 1), (peer, Assert.Single(LetterFrame.Read(frame).Letters).Number));
    }

    [Fact]
    public void Silent_owner_is_probed_and_loses_its_claims()
    {
        State("b", Claim.Owning);

        Pass(RouteTimes.Silence + RouteTimes.Tick);

        Assert.Contains(_network.Sent, sent => sent.Peer is "b" && LetterFrame.Read(sent.Frame).Letters is [{ Kind: LetterKind.Probe }]);
        Assert.Null(_network.Owner);
    }

    [Fact]
    public async Task Frame_of_a_later_format_is_refused_and_requests_fail_with_the_reason()
    {
        _network.Receive("a", [2, 0, 0]);
        var refusal = Assert.Single(_network.Sent).Frame;
        using var sender = new Network(_time, _log);
        sender.Receive("b", refusal);
        Assert.Empty(sender.Sent);

        var response = sender.AskAsync(default, [1], Wait.Limit).AsTask();
        Pass(2 * RouteTimes.WaitForOwner);

        var error = await Assert.ThrowsAsync<DaybookException>(() => response);
        Assert.Equal(ErrorCode.NewerFormat, error.Code);
        Assert.Matches("has format 2.*Upgrade", error.Message);
        Assert.Equal(2, _log.Lines.Count(line => line.Contains("has format 2", StringComparison.Ordinal)));
    }

    public void Dispose() => _network.Dispose();

    /// <returns>The owner afterwards.</returns>
    private object? State(string peer, Claim claim, params Letter[] letters)
    {
        _network.Receive(peer, new LetterFrame(Claims.Of(1, _ => claim), letters).ToBytes());
        return _network.Owner;
    }

    private void Pass(TimeSpan time)
    {
        for (; time > TimeSpan.Zero; time -= RouteTimes.Tick)
            _time.Advance(RouteTimes.Tick);
    }

    private sealed class Network(TimeProvider time, LogLines log) : ClusterNetwork(new InlineScheduler(), time, log)
    {
        public List<(object Peer, byte[] Frame)> Sent { get; } = [];

        public object? Owner => OwnerOf(default);

        public override IEnumerable<object> Candidates() => ["a"];

        protected override Task SendAsync(object peer, byte[] frame)
        {
            Sent.Add((peer, frame));
            return Task.CompletedTask;
        }
    }
}
