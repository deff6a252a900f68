using System.Collections.Concurrent;
using Daybook.Postgres.Tests.Books;
using Daybook.Projections;
using Daybook.Reactions;

namespace Daybook.Postgres.Tests.History;

public sealed record HeardAtomically(int Count);

[Projection("atomic", Order = ProjectionOrder.ByCommand)]
public sealed class AtomicHearing : IDocumentProjection<HeardAtomically>
{
    public IEnumerable<string> KeysOf(ProjectedEvent projected) => projected.Body is Said ? ["all"] : [];

    public HeardAtomically? Apply(string key, HeardAtomically? heard, ProjectedEvent projected) => new((heard?.Count ?? 0) + 1);
}

/// <summary>Keeps the texts that it has reacted to.</summary>
[Reaction("echo", Start = ReactionStart.Beginning)]
public sealed class Echo(ConcurrentQueue<string> texts) : IReaction
{
    public bool Concerns(ProjectedEvent projected) => projected.Body is Said;

    public ValueTask ReactAsync(ReactionContext context, CancellationToken cancellationToken)
    {
        texts.Enqueue(((Said)context.Event).Text);
        return ValueTask.CompletedTask;
    }
}
