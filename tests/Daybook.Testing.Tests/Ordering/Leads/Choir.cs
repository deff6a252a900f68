using Daybook.Projections;
using Daybook.Testing.Clusters;

#pragma warning disable DAYBOOK900 // only Runs shows where a build runs

namespace Daybook.Testing.Tests.Ordering;

/// <summary>Twenty ordered projections.</summary>
internal static class Choir
{
    public static DaybookBuilder NewBook() => new DaybookBuilder().AddHandlers(typeof(Bells))
        .Add<V01>().Add<V02>().Add<V03>().Add<V04>().Add<V05>().Add<V06>().Add<V07>().Add<V08>().Add<V09>().Add<V10>()
        .Add<V11>().Add<V12>().Add<V13>().Add<V14>().Add<V15>().Add<V16>().Add<V17>().Add<V18>().Add<V19>().Add<V20>();

    /// <summary>The projections that a node runs for all partitions, and that have caught up.</summary>
    public static List<string> BuildsOf(SimulatedNode node) =>
    [
        .. (node.Book?.Engine.Projections.Sets[0].Host?.Runs ?? []).Where(run => run.State == ProjectionState.Running)
            .Select(run => run.Projection.Name).Distinct(),
    ];

    private static DaybookBuilder Add<TVoice>(this DaybookBuilder book)
        where TVoice : Voice<TVoice> => book.AddProjection<TVoice, Part<TVoice>>();

    internal sealed record Part<TVoice>(Chain Chain);

    internal abstract class Voice<TVoice> : IDocumentProjection<Part<TVoice>>
    {
        public IEnumerable<string> KeysOf(ProjectedEvent projected) => [Chain.Key];

        public Part<TVoice>? Apply(string key, Part<TVoice>? document, ProjectedEvent projected) =>
            new(Chain.After(document?.Chain, (Rang)projected.Body));
    }

    [Projection("v01")]
    private sealed class V01 : Voice<V01>;

    [Projection("v02")]
    private sealed class V02 : Voice<V02>;

    [Projection("v03")]
    private sealed class V03 : Voice<V03>;

    [Projection("v04")]
    private sealed class V04 : Voice<V04>;

    [Projection("v05")]
    private sealed class V05 : Voice<V05>;

    [Projection("v06")]
    private sealed class V06 : Voice<V06>;

    [Projection("v07")]
    private sealed class V07 : Voice<V07>;

    [Projection("v08")]
    private sealed class V08 : Voice<V08>;

    [Projection("v09")]
    private sealed class V09 : Voice<V09>;

    [Projection("v10")]
    private sealed class V10 : Voice<V10>;

    [Projection("v11")]
    private sealed class V11 : Voice<V11>;

    [Projection("v12")]
    private sealed class V12 : Voice<V12>;

    [Projection("v13")]
    private sealed class V13 : Voice<V13>;

    [Projection("v14")]
    private sealed class V14 : Voice<V14>;

    [Projection("v15")]
    private sealed class V15 : Voice<V15>;

    [Projection("v16")]
    private sealed class V16 : Voice<V16>;

    [Projection("v17")]
    private sealed class V17 : Voice<V17>;

    [Projection("v18")]
    private sealed class V18 : Voice<V18>;

    [Projection("v19")]
    private sealed class V19 : Voice<V19>;

    [Projection("v20")]
    private sealed class V20 : Voice<V20>;
}
