namespace Daybook;

/// <summary>
/// Adapts an assignment to the silos that can serve, with few moves. The result depends only on the arguments, and adapting it again to
/// the same ones changes nothing. So silos agree whether or not they have read the result from the record.
/// </summary>
internal sealed class Balancer
{
    /// <summary>One build, or a silo's share of them if that is more, counts as a quarter of an equal share of partitions. With more,
    /// silos could not make up for builds that come or go within the limit on moves.</summary>
    private const int BuildsPerShare = 4;

    /// <summary>For this many moves that are needed, one more may relieve a silo that runs builds.</summary>
    private const int MovesPerRelief = 2;

    /// <summary>A move is needed if the giver has this many more partitions than the taker. Any other only relieves a silo.</summary>
    private const int UnevenGap = 2;

    private const int AnyGap = int.MinValue;

    private readonly Assignment _last;
    private readonly Silo[] _silos;
    private readonly Silo?[] _places;
    private readonly int[] _leads;
    private readonly Dictionary<int, int> _builds; // by partition

    // The loads of a partition and of a build, in units that make both whole numbers.
    private readonly long _partitionLoad;
    private readonly long _buildLoad;

    private Balancer(Assignment last, string[] addresses, IReadOnlyDictionary<int, string> moved, int[] leads)
    {
        _last = last;
        _silos = [.. addresses.Select((address, index) => new Silo(address, index))];
        _places = new Silo?[last.Places.Length];
        _leads = leads;
        _builds = leads.CountBy(partition => partition).ToDictionary();
        _partitionLoad = BuildsPerShare * Math.Max(_silos.Length, leads.Length);
        _buildLoad = _places.Length;
        Keep(moved);
        PlaceLeads();
        PlaceOrphans();
    }

    private int Moves => _places.Where((silo, partition) => silo!.Address != _last.AddressOf(partition)).Count();

    private IEnumerable<int> Orphans => Enumerable.Range(0, _places.Length).Where(partition => _places[partition] is null);

    private Assignment Result =>
        new(Array.ConvertAll(_silos, silo => silo.Address), _leads, Array.ConvertAll(_places, silo => silo!.Index));

    /// <param name="last">The assignment so far.</param>
    /// <param name="addresses">The silos that can serve, in any order; at least one.</param>
    /// <param name="moved">The partitions that operators have moved, each with an address. It is ignored if no silo has it.</param>
    /// <param name="leads">The <see cref="BuildLeads"/>.</param>
    public static Assignment Adapt(
        Assignment last, IEnumerable<string> addresses, IReadOnlyDictionary<int, string> moved, IEnumerable<int> leads)
    {
        string[] silos = [.. addresses.Distinct().Order(StringComparer.Ordinal)];
        int[] sorted = [.. leads.Order()];
        var even = new Balancer(last, silos, moved, sorted);
        even.Level(AnyGap, limit: int.MaxValue);
        if (even.Moves == 0 || !last.Leads.SequenceEqual(sorted))
            return even.Result;

        var sparing = new Balancer(last, silos, moved, sorted);
        sparing.Level(UnevenGap, limit: int.MaxValue);
        var reliefs = sparing.Moves / MovesPerRelief;
        if (even.Moves <= sparing.Moves + reliefs)
            return even.Result;
        sparing.Level(AnyGap, reliefs);
        return sparing.Result;
    }

    private void Keep(IReadOnlyDictionary<int, string> moved)
    {
        var present = _silos.ToDictionary(silo => silo.Address);
        for (var partition = 0; partition < _places.Length; partition++)
        {
            if (moved.TryGetValue(partition, out var address) && present.TryGetValue(address, out var chosen))
                Put(partition, chosen, mayMove: false);
            else if (present.TryGetValue(_last.AddressOf(partition), out var kept))
                Put(partition, kept, mayMove: true);
        }
    }

    /// <summary>Leads go first, so that the other partitions can make up for their load. One moves only if that makes the builds more
    /// even, because they start again.</summary>
    private void PlaceLeads()
    {
        foreach (var partition in Orphans.Where(_builds.ContainsKey).OrderByDescending(BuildsOf))
            Put(partition, _silos.MinBy(silo => (silo.Builds, silo.Load, silo.Count, silo.WeightOf(partition)))!, mayMove: true);
        while (true)
        {
            var taker = _silos.MinBy(silo => (silo.Builds, silo.Load, silo.Count))!;
            if (_silos.Where(silo => Spare(silo, taker).Any()).MaxBy(silo => (silo.Builds, silo.Load)) is not { } giver)
                return;
            Move(Spare(giver, taker).MinBy(taker.WeightOf), giver, taker);
        }

        IEnumerable<int> Spare(Silo giver, Silo taker) => giver.Leads.Where(lead => BuildsOf(lead) < giver.Builds - taker.Builds);
    }

    private void PlaceOrphans()
    {
        foreach (var partition in Orphans)
            Put(partition, _silos.MinBy(silo => (silo.Load, silo.Count, silo.WeightOf(partition)))!, mayMove: true);
    }

    /// <summary>Moves partitions to the silo with the least load, as long as that leaves it with less than the giver had.</summary>
    /// <param name="leastGap">How many more partitions the giver must have.</param>
    /// <param name="limit">The most moves.</param>
    private void Level(int leastGap, int limit)
    {
        for (var moves = 0; moves < limit; moves++)
        {
            var taker = _silos.MinBy(silo => (silo.Load, silo.Count))!;
            var giver = _silos.Where(silo => silo.Movable.Count > 0 && silo.Count - taker.Count >= leastGap).MaxBy(silo => silo.Load);
            if (giver is null || giver.Load - taker.Load <= _partitionLoad)
                return;
            Move(giver.Movable.MinBy(taker.WeightOf), giver, taker);
        }
    }

    private int BuildsOf(int partition) => _builds.GetValueOrDefault(partition);

    private long LoadOf(int partition) => _partitionLoad + (BuildsOf(partition) * _buildLoad);

    private List<int> ListOf(int partition, Silo silo) => BuildsOf(partition) > 0 ? silo.Leads : silo.Movable;

    private void Move(int partition, Silo giver, Silo taker)
    {
        ListOf(partition, giver).Remove(partition);
        giver.Count--;
        giver.Builds -= BuildsOf(partition);
        giver.Load -= LoadOf(partition);
        Put(partition, taker, mayMove: true);
    }

    private void Put(int partition, Silo silo, bool mayMove)
    {
        _places[partition] = silo;
        silo.Count++;
        silo.Builds += BuildsOf(partition);
        silo.Load += LoadOf(partition);
        if (mayMove)
            ListOf(partition, silo).Add(partition);
    }

    private sealed class Silo(string address, int index)
    {
        private readonly ulong _hash = HashMix.Text(address);

        public string Address => address;

        public int Index => index;

        public int Count { get; set; }

        public long Load { get; set; }

        public int Builds { get; set; }

        /// <summary>The partitions that may move to even out the load.</summary>
        public List<int> Movable { get; } = [];

        /// <summary>Those that may move to even out the builds.</summary>
        public List<int> Leads { get; } = [];

        /// <summary>Breaks ties, so that views that differ in one silo still agree on most partitions.</summary>
        public ulong WeightOf(int partition) => HashMix.Mix(HashMix.Chain(_hash, (ulong)partition));
    }
}
