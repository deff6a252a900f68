using Daybook.Projections;

namespace Daybook.Orleans.Silo;

/// <summary>A hash of all changes of purses that depends on their sequence.</summary>
public sealed record PurseChain(int Count, int Hash)
{
    public static PurseChain After(PurseChain? before, RecordedEvent next) => new(
        (before?.Count ?? 0) + 1,
        $"{next.Stream}@{next.Version}".Aggregate(before?.Hash ?? 0, (hash, each) => unchecked((hash * 1_000_003) + each)));
}

[Projection("purse_chain")]
public sealed class PurseChains : IDocumentProjection<PurseChain>
{
    public IEnumerable<string> KeysOf(ProjectedEvent projected) => projected.Body is Changed ? ["all"] : [];

    public PurseChain? Apply(string key, PurseChain? document, ProjectedEvent projected) => PurseChain.After(document, projected.Recorded);
}
