using System.Collections.Concurrent;
using Daybook.Projections;
using Daybook.Reactions;

namespace Daybook.Cli.Tests.Importing;

/// <summary>A side effect of every event, for one test of the Marten import.</summary>
[Reaction("greetings")]
internal sealed class Greetings : IReaction
{
    public static ConcurrentBag<StreamId> Sent { get; } = [];

    public bool Concerns(ProjectedEvent projected) => true;

    public ValueTask ReactAsync(ReactionContext context, CancellationToken cancellationToken)
    {
        Sent.Add(context.Recorded.Stream);
        return default;
    }
}
