using System.Net;
using Daybook.Orleans.Partitions;
using Daybook.Orleans.Routing;

namespace Daybook.Orleans.Tests.Routing;

public sealed class GatewayLanesTests
{
    private static readonly SiloAddress[] s_silos =
        [.. Enumerable.Range(1, 3).Select(port => SiloAddress.New(IPAddress.Loopback, port, 1))];

    private readonly List<Lane> _tried = [];
    private readonly List<SiloAddress> _found = [];
    private readonly GatewayLanes _lanes;
    private SiloAddress[] _gateways = s_silos;

    public GatewayLanesTests() => _lanes = new GatewayLanes(_ => NextLane(), _found.Add, new Random(1));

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
