namespace Daybook.Orleans.Partitions;

/// <summary>
/// Decides which silo should have which partition: rendezvous hashing, with no silo getting more than its share unless an operator wants it
/// so. Every silo computes the same from the same members, and a silo that comes or goes moves few partitions beside its own (Thaler and
/// Ravishankar 1998; Mirrokni et al. 2018).
/// </summary>
internal static class PartitionPlaces
{
    /// <summary>The silo of each partition.</summary>
    /// <param name="partitions">The number of partitions.</param>
    /// <param name="silos">The silos, in any order; one at least.</param>
    /// <param name="moved">The partitions that operators have moved, with the address of the silo of each. Those whose silo is not there
    /// are placed as if they had not been.</param>
    public static SiloAddress[] Of(int partitions, IReadOnlyCollection<SiloAddress> silos, IReadOnlyDictionary<int, string> moved)
    {
        var most = (partitions + silos.Count - 1) / silos.Count;
        var free = silos.ToDictionary(silo => silo, _ => most);
        var places = new SiloAddress?[partitions];
        foreach (var (partition, address) in moved)
        {
            if (partition < partitions && silos.FirstOrDefault(silo => AddressOf(silo) == address) is { } chosen)
                Place(partition, chosen);
        }
        for (var partition = 0; partition < partitions; partition++)
        {
            if (places[partition] is null)
                Place(partition, free.Where(silo => silo.Value > 0).MaxBy(silo => Score(silo.Key, (ulong)partition)).Key);
        }
        return places!;

        void Place(int partition, SiloAddress silo)
        {
            places[partition] = silo;
            free[silo]--;
        }
    }

    /// <summary>How well a thing is placed on a silo; the best one should have it. By address, not generation:
    /// a silo that was started again gets what it had.</summary>
    public static (ulong Hash, SiloAddress Silo) Score(SiloAddress silo, ulong thing) => (BookNode.WeightOf(AddressOf(silo), thing), silo);

    /// <summary>Stays the same when the silo restarts.</summary>
    public static string AddressOf(SiloAddress silo) => silo.Endpoint.ToString();
}
