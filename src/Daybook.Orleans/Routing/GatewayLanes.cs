using System.Collections.Concurrent;
using Daybook.Scheduling;

namespace Daybook.Orleans.Routing;

/// <summary>
/// A client's ways onto the silos of the book. A client cannot choose a gateway, but Orleans keeps using the same one for a grain, and an
/// <see cref="ILaneGrain"/> runs on its gateway. So the client tries such grains until it has one on each silo. A silo without a lane
/// is reached by a detour through another one, which costs one more hop each way.
/// </summary>
/// <param name="laneWith">Gets the grain with a key.</param>
/// <param name="found">Gets each silo that is new in <see cref="Silos"/>.</param>
/// <param name="random">Chooses the first key. Clients that share a lane would wait for each other.</param>
/// <param name="time">The clock.</param>
[Unsupervised("Probes of a transport. The route repeats them, and requests fail while no gateway responds.")]
internal sealed class GatewayLanes(Func<int, ILaneGrain> laneWith, Action<SiloAddress> found, Random random, TimeProvider time)
{
    /// <summary>Bounds the activations on a gateway when clients cannot reach every silo and keep searching.</summary>
    private const int Keys = 1024;

    private readonly ConcurrentDictionary<SiloAddress, ILaneGrain> _lanes = new();
    private readonly ConcurrentDictionary<ILaneGrain, bool> _checking = new();
    private readonly ConcurrentDictionary<SiloAddress, Detour> _detours = new();
    private volatile ILaneGrain? _latest;
    private SiloAddress[] _silos = [];
    private int _lastKey = random.Next(Keys);

    /// <summary>The active silos that host the book, as a gateway last listed them.</summary>
    public SiloAddress[] Silos => Volatile.Read(ref _silos);

    /// <summary>The lane that responded last.</summary>
    public ILaneGrain Any => _latest ?? laneWith(Volatile.Read(ref _lastKey) & (Keys - 1));

    /// <summary>One lane for each gateway that has responded; never empty.</summary>
    public IEnumerable<ILaneGrain> All => _lanes.Values.DefaultIfEmpty(Any);

    public ILaneGrain To(SiloAddress silo) => _lanes.GetValueOrDefault(silo) ?? DetourTo(silo) ?? Any;

    /// <summary>Notes that a frame of a silo has arrived.</summary>
    public void Heard(SiloAddress silo)
    {
        if (_detours.TryGetValue(silo, out var detour))
            detour.WorkedAt = time.GetTimestamp();
    }

    /// <summary>Checks where the lanes lead, and tries another one if a silo has none. It does not wait for the results.</summary>
    public void Refresh()
    {
        foreach (var lane in _lanes.Values)
            _ = CheckAsync(lane);
        foreach (var unused in _detours.Where(each => _lanes.ContainsKey(each.Key) || HasLeft(each.Key, each.Value)))
            _detours.TryRemove(unused);
        if (Silos is [] || !Array.TrueForAll(Silos, _lanes.ContainsKey))
            _ = SearchAsync();
    }

    /// <summary>Tries another lane, and keeps it if its silo has none. Never throws.</summary>
    public Task SearchAsync() => CheckAsync(NextLane());

    private static async Task<LaneView?> LookAsync(ILaneGrain lane)
    {
        try
        {
            return await lane.LookAsync().ConfigureAwait(false);
        }
        catch (Exception e) when (e is not OutOfMemoryException)
        {
            return null;
        }
    }

    /// <summary>
    /// A detour is kept while it works, because the silo takes each one for another client, and would run open requests again. A gateway
    /// may be cut off from the silo too, so they are tried in turn. Each silo begins with another one, which spreads the load.
    /// </summary>
    /// <returns>Null if no gateway responds.</returns>
    private ILaneGrain? DetourTo(SiloAddress silo)
    {
        if (_detours.TryGetValue(silo, out var last) && !IsSilent(last) && _lanes.TryGetValue(last.Gateway, out var kept))
            return kept;
        var lanes = _lanes.ToArray();
        if (lanes is [])
            return null;
        var after = last?.Gateway ?? silo;
        var (gateway, lane) = lanes.OrderBy(each => each.Key.CompareTo(after) <= 0).ThenBy(each => each.Key).First();
        _detours[silo] = new Detour(gateway) { WorkedAt = time.GetTimestamp() };
        return lane;
    }

    private bool IsSilent(Detour detour) => time.GetElapsedTime(detour.WorkedAt) >= ClusterNetwork.SilenceLimit;

    private bool HasLeft(SiloAddress silo, Detour detour) => IsSilent(detour) && !Silos.Contains(silo);

    private ILaneGrain NextLane() => laneWith(Interlocked.Increment(ref _lastKey) & (Keys - 1));

    /// <summary>Orleans gives new grains to the gateways in turn, so one try for each silo usually finds a new one.</summary>
    private async Task CheckAsync(ILaneGrain lane)
    {
        if (await UpdateAsync(lane).ConfigureAwait(false) is not { } silos)
            return;
        var added = silos.Except(Interlocked.Exchange(ref _silos, silos)).ToList();
        added.ForEach(found);
        if (!added.TrueForAll(_lanes.ContainsKey))
            Array.ForEach(silos, silo => _ = UpdateAsync(NextLane()));
    }

    /// <summary>Notes where a lane leads.</summary>
    /// <returns>The silos that its gateway lists; null if it does not respond, or is being asked already.</returns>
    private async Task<SiloAddress[]?> UpdateAsync(ILaneGrain lane)
    {
        if (!_checking.TryAdd(lane, true))
            return null;
        var view = await LookAsync(lane).ConfigureAwait(false);
        _checking.TryRemove(lane, out _);
        foreach (var known in _lanes.Where(known => known.Value.Equals(lane) && !known.Key.Equals(view?.Gateway)))
            _lanes.TryRemove(known);
        if (view is not var (gateway, silos))
            return null;
        _latest = lane;
        _lanes.TryAdd(gateway, lane);
        return silos;
    }

    private sealed class Detour(SiloAddress gateway)
    {
        public SiloAddress Gateway => gateway;

        /// <summary>When it was chosen, or its silo last responded.</summary>
        public long WorkedAt { get; set; }
    }
}
