using System.Diagnostics.CodeAnalysis;
using Daybook.Reactions;
using MediatR;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;

namespace Daybook.MediatR;

/// <summary>Extension methods that run a MediatR application's handlers in a book.</summary>
public static class MediatRBuilderExtensions
{
    /// <summary>
    /// Adds the MediatR handlers that are already in the container to the book. Call it after MediatR's own <c>AddMediatR</c>.
    /// </summary>
    /// <param name="book">The book.</param>
    /// <param name="services">The services of the host that the book is added to.</param>
    /// <exception cref="DaybookException"><see cref="ErrorCode.InvalidArgument"/>: there is no such handler, or one cannot be used; the
    /// message names it. Or this version of MediatR is not supported.</exception>
    /// <remarks>
    /// Each <see cref="IRequestHandler{TRequest, TResponse}"/> that returns a <see cref="Decision"/> or <see cref="Decision{TResult}"/>
    /// becomes a command handler, and <c>IMediator.Send</c> sends its commands through the pipeline behaviors to the book. Committed events
    /// that implement <see cref="INotification"/> are published to their handlers at least once and in order. Other requests are
    /// unaffected.
    /// </remarks>
    [RequiresUnreferencedCode("The handlers are found by reflection.")]
    [RequiresDynamicCode("The handlers are found by reflection.")]
    public static DaybookBuilder AddMediatR(this DaybookBuilder book, IServiceCollection services)
    {
        ArgumentNullException.ThrowIfNull(book);
        ArgumentNullException.ThrowIfNull(services);
        RequireSupportedVersion();
        var handlers = services.Where(service => Decides(service.ServiceType)).ToArray();
        if (handlers.Length == 0)
            throw new DaybookException(ErrorCode.InvalidArgument,
                "No IRequestHandler<TCommand, Decision> is registered. Register MediatR's handlers first, then call AddMediatR on " +
                "the book.");
        foreach (var handler in handlers)
        {
            RequestHandlers.Add(book, ClassOf(handler), handler.ServiceType);
            services.Remove(handler);
            AddSender(services, handler.ServiceType);
        }
        services.TryAddTransient(scope => new CommandSender(
            scope.GetRequiredService<IDaybook>(), scope.GetRequiredService<BookCatalog>(), book.Scheduler, scope));
        services.TryAddScoped<ReactionContext>(scope => Delivery.Of(scope)?.Context
            ?? throw new InvalidOperationException("A ReactionContext is available only while a committed event is being delivered."));
        book.Setup.DeclareHandledEvents(typeof(NotificationReaction), () => NotificationsIn(services));
        return book.AddReaction<NotificationReaction>();
    }

    private static HashSet<Type> NotificationsIn(IServiceCollection services) =>
    [
        .. services.Select(service => service.ServiceType)
            .Where(type => type.IsConstructedGenericType && type.GetGenericTypeDefinition() == typeof(INotificationHandler<>))
            .Select(type => type.GenericTypeArguments[0]),
    ];

    /// <summary>MediatR 10 moved its marker interfaces to another assembly without the type forwarders that later versions have.</summary>
    private static void RequireSupportedVersion()
    {
        var mediatR = typeof(IRequestHandler<,>).Assembly;
        if (mediatR.GetType("MediatR.INotification") is null)
            throw new DaybookException(ErrorCode.InvalidArgument,
                $"Daybook.MediatR does not work with MediatR {mediatR.GetName().Version?.ToString(2)}. Upgrade MediatR to 12.5.");
    }

    private static bool Decides(Type service) =>
        service is { IsGenericType: true, ContainsGenericParameters: false }
            && service.GetGenericTypeDefinition() == typeof(IRequestHandler<,>)
        && service.GetGenericArguments()[1] is var response
        && (response == typeof(Decision) || (response.IsGenericType && response.GetGenericTypeDefinition() == typeof(Decision<>)));

    /// <summary>Registers a handler that sends the command to the book. If the command has an id, it also registers a
    /// <see cref="RetryBehavior{TCommand, TResponse}"/> around all other behaviors.</summary>
    private static void AddSender(IServiceCollection services, Type service)
    {
        var (command, decision) = (service.GetGenericArguments()[0], service.GetGenericArguments()[1]);
        var (handler, behavior) = decision.IsGenericType
            ? (typeof(BookRequestHandler<,>), typeof(ResultRetryBehavior<,>))
            : (typeof(BookRequestHandler<>), typeof(DecisionRetryBehavior<>));
        Type[] commandAndResult = [command, .. decision.GetGenericArguments()];
        services.AddTransient(service, handler.MakeGenericType(commandAndResult));
        if (command.IsAssignableTo(typeof(IIdentifiedCommand)))
            services.Insert(0, ServiceDescriptor.Transient(
                typeof(IPipelineBehavior<,>).MakeGenericType(command, decision), behavior.MakeGenericType(commandAndResult)));
    }

    private static Type ClassOf(ServiceDescriptor handler) => handler.ImplementationType
        ?? throw new DaybookException(ErrorCode.InvalidArgument,
        $"The handler of {handler.ServiceType.GetGenericArguments()[0].Name} is registered as an instance or a factory. Register it by " +
        "type, because a new instance is created for each command.");
}
