using Daybook.BookKeeper.Placement;
using Daybook.Scheduling;

namespace Daybook.BookKeeper;

/// <summary>A placement policy that spreads the copies of each ledger entry across racks or other failure domains.</summary>
/// <remarks>
/// Where possible, adjacent bookies in an ensemble are in different racks, and a replacement comes from the replaced bookie's rack.
/// </remarks>
/// <param name="rackOf">Returns a bookie's rack. It is called for every placement, from multiple threads, and should not block.</param>
public sealed class RackAwarePlacement(Func<BookieId, string> rackOf) : IEnsemblePlacement
{
    private readonly Func<BookieId, string> _rackOf = rackOf ?? throw new ArgumentNullException(nameof(rackOf));
    private readonly SharedShuffle _shuffle = new(Scheduler.ThreadPool.NewRandom());

    /// <summary>Chooses by a random source of one's own, for tests.</summary>
    internal RackAwarePlacement(Func<BookieId, string> rackOf, Random random)
        : this(rackOf) => _shuffle = new SharedShuffle(random);

    /// <summary>
    /// The minimum number of racks that each entry's copies are spread across, capped at the number of copies. Default 2.
    /// </summary>
    /// <exception cref="ArgumentOutOfRangeException">The value is less than 1.</exception>
    public int MinRacks
    {
        get;
        init => field = value >= 1 ? value
            : throw new ArgumentOutOfRangeException(nameof(value), value, "A write set must span at least one rack.");
    } = 2;

    /// <summary>
    /// Whether choosing bookies for a ledger fails if an entry's copies cannot be spread across <see cref="MinRacks"/> racks. Default
    /// false: as many racks as are available are used.
    /// </summary>
    public bool Strict { get; init; }

    /// <summary>
    /// Whether an append succeeds only after its entry is stored in <see cref="MinRacks"/> different racks. If true, appends fail while too
    /// few racks are available. Default false: all acknowledged copies may be in one rack.
    /// </summary>
    /// <remarks>
    /// The ack quorum must also be met. This setting implies <see cref="Strict"/>, and corresponds to the Java client's
    /// <c>enforceMinNumFaultDomainsForWrite</c>.
    /// </remarks>
    public bool AcksSpanRacks { get; init; }

    private bool IsEnforced => Strict || AcksSpanRacks;

    /// <inheritdoc/>
    public IReadOnlyList<BookieId> ChooseEnsemble(PlacementRequest request)
    {
        ArgumentNullException.ThrowIfNull(request);
        var search = new RackSearch(_shuffle.Of(request.Candidates), _rackOf, request.Count, request.WriteQuorum);
        for (var racks = Math.Min(MinRacks, request.WriteQuorum); racks > 0; racks--)
        {
            if (search.Find(racks) is { } ensemble)
                return ensemble;
            if (IsEnforced)
                break;
        }
        return [];
    }

    /// <inheritdoc/>
    public BookieId? ChooseReplacement(PlacementRequest request, int position)
    {
        ArgumentNullException.ThrowIfNull(request);
        var racks = request.Ensemble.Select(_rackOf).ToArray();
        var old = racks[position];
        var needed = Math.Min(MinRacks, request.WriteQuorum);
        var best = _shuffle.Of(request.Candidates)
            .Select(bookie => (Bookie: bookie, Rack: _rackOf(bookie)))
            .Select(candidate =>
                (candidate.Bookie, candidate.Rack, Lacking: Lacking(racks, position, candidate.Rack, request.WriteQuorum, needed)))
            .Where(candidate => candidate.Lacking == 0 || !IsEnforced)
            .OrderBy(candidate => candidate.Lacking).ThenBy(candidate => candidate.Rack == old ? 0 : 1)
            .ThenBy(candidate => Lacking(racks, position, candidate.Rack, request.WriteQuorum, request.WriteQuorum))
            .ToList();
        return best.Count > 0 ? best[0].Bookie : null;
    }

    /// <summary>A bookie's rack; null if the application's function does not know it, as may happen for a removed bookie.</summary>
    internal string? FindRack(BookieId bookie)
    {
        try
        {
            return _rackOf(bookie);
        }
        catch (Exception)
        {
            return null; // placement reports the exception if the bookie is ever a candidate
        }
    }

    /// <summary>How many racks the write sets of a position lack, taken together, with a rack at that position.</summary>
    private static int Lacking(string[] racks, int position, string rack, int writeQuorum, int needed)
    {
        string[] with = [.. racks];
        with[position] = rack;
        return Enumerable.Range(0, Math.Min(writeQuorum, racks.Length))
            .Select(back => (position - back + racks.Length) % racks.Length)
            .Sum(start => Math.Max(0, needed - RackSearch.RacksFrom(with, start, writeQuorum)));
    }
}
