using System.Net;
using Daybook.Core.Rpc;
using Daybook.Orleans.Partitions;
using Daybook.Orleans.Routing;
using Daybook.Testing.Time;

namespace Daybook.Orleans.Tests.Routing;

public sealed class GatewayLanesTests
{
    private static readonly SiloAddress[] s_silos =
        [.. Enumerable.Range(1, 3).Select(port => SiloAddress.New(IPAddress.Loopback, port, 1))];

    private readonly List<Lane> _tried = [];
    private readonly List<SiloAddress> _found = [];
    private readonly ManualTime _time = new();
    private readonly GatewayLanes _lanes;
    private SiloAddress[] _gateways = s_silos;

    public GatewayLanesTests() => _lanes = new GatewayLanes(_ => NextLane(), _found.Add, new Random(1), _time);

    [Fact]
    public async Task First_search_finds_every_silo_and_a_lane_to_each()
    {
        await _lanes.SearchAsync();
        var tried = _tried.Count;
        _lanes.Refresh();

        Assert.Equal(s_silos, _found);
        Assert.Equal(s_silos, s_silos.Select(GatewayTo));
        Assert.Equal(tried, _tried.Count);
    }

    [Fact]
    public async Task Silo_whose_gateway_is_out_of_reach_is_reached_through_another_and_searched_for_slowly()
    {
        _gateways = [s_silos[0]];
        await _lanes.SearchAsync();
        var tried = _tried.Count;
        _lanes.Refresh();

        Assert.Equal(s_silos[0], GatewayTo(s_silos[2]));
        Assert.Equal(tried + 1, _tried.Count);
    }

    [Theory, InlineData(false), InlineData(true)]
    public async Task Lane_that_is_silent_or_leads_elsewhere_is_replaced(bool isSilent)
    {
        await _lanes.SearchAsync();
        ((Lane)_lanes.To(s_silos[1])).Gateway = isSilent ? null : s_silos[0];

        for (var round = 0; round < s_silos.Length; round++)
            _lanes.Refresh();

        Assert.Equal(s_silos, s_silos.Select(GatewayTo));
    }

    [Fact]
    public async Task Detour_is_kept_while_its_silo_responds_and_tries_each_gateway_while_it_does_not()
    {
        _gateways = s_silos[..2];
        await _lanes.SearchAsync();

        Assert.Single(Detours(responds: true).Distinct());
        Assert.Equal(_gateways, Detours(responds: false).Distinct().Order());

        List<SiloAddress?> Detours(bool responds) => [.. Enumerable.Range(0, 8).Select(_ =>
        {
            _time.Advance(RouteTimes.Probe);
            _lanes.Refresh();
            if (responds)
                _lanes.Heard(s_silos[2]);
            return GatewayTo(s_silos[2]);
        })];
    }

    [Fact]
    public async Task Detour_leaves_a_gateway_that_falls_silent_and_ends_when_the_silo_has_a_lane()
    {
        _gateways = s_silos[..2];
        await _lanes.SearchAsync();
        var first = GatewayTo(s_silos[2]);
        _gateways = [.. _gateways.Where(gateway => !gateway.Equals(first))];
        ((Lane)_lanes.To(s_silos[2])).Gateway = null;

        _lanes.Refresh();
        Assert.Equal(_gateways[0], GatewayTo(s_silos[2]));

        _gateways = [s_silos[2]];
        _lanes.Refresh();
        Assert.Equal(s_silos[2], GatewayTo(s_silos[2]));
    }

    private SiloAddress? GatewayTo(SiloAddress silo) => ((Lane)_lanes.To(silo)).Gateway;

    private Lane NextLane()
    {
        _tried.Add(new Lane { Gateway = _gateways[_tried.Count % _gateways.Length] });
        return _tried[^1];
    }

    private sealed class Lane : ILaneGrain
    {
        /// <summary>Null for one that does not respond.</summary>
        public SiloAddress? Gateway { get; set; }

        public Task<LaneView> LookAsync() =>
            Gateway is null ? Task.FromException<LaneView>(new TimeoutException()) : Task.FromResult(new LaneView(Gateway, s_silos));

        public Task DeliverAsync(IRouteClient sender, SiloAddress silo, byte[] frame) => throw new NotSupportedException();

        public Task<BookDescription> DescribeAsync() => throw new NotSupportedException();

        public Task MoveAsync(int partition, int beside) => throw new NotSupportedException();
    }
}
