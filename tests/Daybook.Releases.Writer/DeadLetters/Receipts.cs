using System.Collections.Concurrent;
using Daybook.Projections;
using Daybook.Reactions;
using Daybook.Releases.Accounts;

namespace Daybook.Releases.DeadLetters;

/// <summary>Gives up at once on every movement that has a memo, unless <see cref="IsFixed"/>.</summary>
[Reaction(Name)]
public sealed class Receipts : IReaction
{
    public const string Name = "receipts";

    private readonly ConcurrentQueue<ReactionContext> _handled = new();

    public bool IsFixed { get; set; }

    /// <summary>The deliveries that succeeded in this instance.</summary>
    public IReadOnlyCollection<ReactionContext> Handled => _handled;

    public RetryPolicy Retry => new() { MaxAttempts = 1, Then = GiveUp.DeadLetter };

    public bool Concerns(ProjectedEvent projected) => projected.Body is Moved;

    public ValueTask ReactAsync(ReactionContext context, CancellationToken cancellationToken)
    {
        if (!IsFixed && context.Event is Moved { Memo.Length: > 0 })
            throw new InvalidOperationException("The receipt cannot be printed.");
        _handled.Enqueue(context);
        return ValueTask.CompletedTask;
    }
}
