namespace Daybook;

/// <summary>
/// Places partitions while no assignment is stored: rendezvous hashing, with no node getting more than its share unless an operator wants
/// that (Thaler and Ravishankar 1998; Mirrokni et al. 2018). Older releases compute the same from the same addresses, so it must not
/// change.
/// </summary>
internal static class PartitionPlaces
{
    /// <summary>For each partition, the index of its node.</summary>
    /// <param name="partitions">The number of partitions.</param>
    /// <param name="addresses">The addresses of the nodes; at least one. Their order matters only if two are equal.</param>
    /// <param name="moved">The partitions that operators have moved, each with an address. It is ignored if no node has it.</param>
    public static int[] Of(int partitions, string[] addresses, IReadOnlyDictionary<int, string> moved)
    {
        var free = Array.ConvertAll(addresses, _ => (partitions + addresses.Length - 1) / addresses.Length);
        var places = new int?[partitions];
        foreach (var (partition, address) in moved)
        {
            if (partition < partitions && Array.LastIndexOf(addresses, address) is >= 0 and var chosen)
                Place(partition, chosen);
        }
        foreach (var partition in Enumerable.Range(0, partitions).Where(partition => places[partition] is null))
        {
            Place(partition, Enumerable.Range(0, addresses.Length).Where(node => free[node] > 0)
                .MaxBy(node => (BookNode.WeightOf(addresses[node], (ulong)partition), node)));
        }
        return Array.ConvertAll(places, place => place!.Value);

        void Place(int partition, int node)
        {
            places[partition] = node;
            free[node]--;
        }
    }
}
