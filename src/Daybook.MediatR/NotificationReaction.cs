using System.Reflection;
using Daybook.Projections;
using Daybook.Reactions;
using MediatR;
using Microsoft.Extensions.DependencyInjection;

namespace Daybook.MediatR;

/// <summary>
/// Gives each committed event that is a notification to its handlers, one after the other and in a scope of its own. It calls them itself:
/// the members of
/// <c>IMediator</c> moved between versions of MediatR, those of handlers did not.
/// </summary>
[Reaction("notifications")]
internal sealed class NotificationReaction(IServiceScopeFactory scopes) : IReaction
{
    public bool Concerns(ProjectedEvent projected) => projected.Body is INotification;

    public async ValueTask ReactAsync(ReactionContext context, CancellationToken cancellationToken)
    {
        await using var scope = scopes.CreateAsyncScope();
        using var delivery = Delivery.Begin(context, scope.ServiceProvider);
        var service = typeof(INotificationHandler<>).MakeGenericType(context.Event.GetType());
        var handle = service.GetMethod(nameof(INotificationHandler<>.Handle))!;
        foreach (var handler in scope.ServiceProvider.GetServices(service))
            await ((Task)handle.Invoke(handler, BindingFlags.DoNotWrapExceptions, null, [context.Event, cancellationToken],
                null)!).ConfigureAwait(false);
    }
}
