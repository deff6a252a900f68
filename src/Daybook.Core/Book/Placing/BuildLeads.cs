using Daybook.Projections;

namespace Daybook;

/// <summary>The partitions whose owners run ordered builds, and so get fewer partitions. Placement knows no more of builds.</summary>
internal static class BuildLeads
{
    /// <returns>Null while this process does not know: a sink says whether a build is ordered only when a partition claims it.</returns>
    public static int[]? Of(BookProjections projections)
    {
        var answers = projections.Sets.Select(set => set.Models.Plan.Names.Count > 0 ? set.Host?.HasOrderedBuild : false).ToList();
        return answers.Contains(true) ? [OrderedSource.Lead.Value] : answers.Contains(null) ? null : [];
    }

    /// <summary>Combines what the silos report, which differs during a deploy. While none knows, as at a start, nothing changes.</summary>
    public static IEnumerable<int> Combine(IEnumerable<int[]?> reported, int[] last) =>
        reported.OfType<int[]>().ToList() is [_, ..] known ? known.SelectMany(leads => leads) : last;
}
