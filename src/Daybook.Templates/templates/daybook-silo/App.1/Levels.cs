namespace App._1;

public sealed record Level(int Count);

/// <summary>A projection: it keeps a read model in PostgreSQL, which every silo can query.</summary>
[Projection("levels", Version = 1, RepliesWait = true)]
public sealed class Levels : IDocumentProjection<Level>
{
    public IEnumerable<string> KeysOf(ProjectedEvent e) => e.Body is Added ? [e.Recorded.Stream.Key] : [];

    public Level? Apply(string key, Level? level, ProjectedEvent e) => new((level?.Count ?? 0) + ((Added)e.Body).Count);
}
