using System.Reflection;
using System.Runtime.CompilerServices;
using Daybook.Projections;
using Daybook.Reactions;
using MediatR;
using Microsoft.Extensions.DependencyInjection;

namespace Daybook.MediatR;

/// <summary>
/// Gives each committed event that is a notification to its handlers, one after the other and in a scope of its own. It calls them itself:
/// the members of <c>IMediator</c> moved between versions of MediatR, those of handlers did not.
/// </summary>
[Reaction("notifications")]
internal sealed class NotificationReaction(IServiceScopeFactory scopes) : IReaction
{
    private readonly ConditionalWeakTable<object, DeliveryProgress> _progress = [];

    /// <summary>It is chosen once, so that all attempts in this process agree even if the level of the book rises.</summary>
    private StrongBox<bool>? _numbersByHandler;

    public bool Concerns(ProjectedEvent projected) => projected.Body is INotification;

    public async ValueTask ReactAsync(ReactionContext context, CancellationToken cancellationToken)
    {
        if (CommandGateway.Reaction is not { } reaction)
            throw new OperationCanceledException("The attempt was given up before it began.");
        if (_numbersByHandler is null)
            Interlocked.CompareExchange(ref _numbersByHandler, new(await reaction.IsFinalizedAsync().ConfigureAwait(false)), null);
        var progress = _progress.TryGetValue(reaction.Delivery, out var earlier) ? earlier : DeliveryProgress.None;
        await using var scope = scopes.CreateAsyncScope();
        using var delivery = Delivery.Begin(reaction, scope.ServiceProvider, progress, _numbersByHandler.Value);
        var service = typeof(INotificationHandler<>).MakeGenericType(context.Event.GetType());
        var handle = service.GetMethod(nameof(INotificationHandler<>.Handle))!;
        foreach (var handler in scope.ServiceProvider.GetServices(service).Skip(progress.Handlers))
        {
            progress = await delivery.RunAsync(handler!, () => (Task)handle.Invoke(
                handler, BindingFlags.DoNotWrapExceptions, null, [context.Event, cancellationToken], null)!).ConfigureAwait(false);
            _progress.AddOrUpdate(reaction.Delivery, progress);
        }
    }
}
