namespace Daybook;

/// <summary>The partitions whose owners run ordered builds, each listed once for every projection that it leads. Placement knows no more
/// of builds.</summary>
internal static class BuildLeads
{
    /// <returns>Null while this process does not know all: a sink says whether a build is ordered only at a claim.</returns>
    public static int[]? Of(BookProjections projections)
    {
        var known = projections.Sets.Select(set => set.Models.Plan.Names.Count > 0 ? set.Host?.Leads : []).ToList();
        return known.Contains(null) ? null : [.. known.SelectMany(leads => leads!).Select(lead => lead.Value).Order()];
    }

    /// <summary>Combines what the silos report, which differs during a deploy. While none knows, as at a start, nothing changes.</summary>
    public static IEnumerable<int> Combine(IEnumerable<int[]?> reported, int[] last) => reported.OfType<int[]>().ToList() is [_, ..] known
        ? known.SelectMany(leads => leads.CountBy(partition => partition))
            .GroupBy(counted => counted.Key, counted => counted.Value).SelectMany(counts => Enumerable.Repeat(counts.Key, counts.Max()))
        : last;
}
