using Daybook.Core.Model;
using Daybook.Projections;
using Microsoft.Extensions.DependencyInjection;

namespace Daybook.Reactions;

/// <summary>A reaction of which each event gets a new object. Questions go to one object that does not react,
/// in a scope that lasts as long as the book.</summary>
internal sealed class ScopedReaction(InjectedClass injected, IServiceProvider? services, OwnedObjects owner) : IReaction
{
    private readonly IReaction _asked =
        (IReaction)injected.Make(services is null ? null : owner.Own(services.CreateAsyncScope()).ServiceProvider, owner);

    public TimeSpan Deadline => _asked.Deadline;

    public RetryPolicy Retry => _asked.Retry;

    public int Concurrency => _asked.Concurrency;

    public bool Concerns(ProjectedEvent projected) => _asked.Concerns(projected);

    public bool IsTransient(Exception error) => _asked.IsTransient(error);

    public async ValueTask ReactAsync(ReactionContext context, CancellationToken cancellationToken) =>
        await injected.UseNewAsync(services, owner.Logger, async reaction =>
        {
            await ((IReaction)reaction).ReactAsync(context, cancellationToken).ConfigureAwait(false);
            return true;
        }).ConfigureAwait(false);
}
