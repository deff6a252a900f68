using Daybook.Projections;
using Daybook.Releases.Accounts;

namespace Daybook.Releases.Atomic;

public sealed record Fund(decimal Amount, int Movements);

#if BEFORE_0_7_0
[Projection(Name, Version = 1, Atomic = true)]
#else
[Projection(Name, Version = 1)]
#endif
public sealed class Funds : IDocumentProjection<Fund>
{
    public const string Name = "funds";

    private int _applied;

    /// <summary>How many events this instance was given.</summary>
    public int Applied => _applied;

    public IEnumerable<string> KeysOf(ProjectedEvent projected) => projected.Body is Moved ? [projected.Recorded.Stream.Value] : [];

    public Fund? Apply(string key, Fund? document, ProjectedEvent projected)
    {
        Interlocked.Increment(ref _applied);
        return new((document?.Amount ?? 0) + ((Moved)projected.Body).Amount, (document?.Movements ?? 0) + 1);
    }
}
