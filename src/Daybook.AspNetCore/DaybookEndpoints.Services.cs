using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Routing;
using Microsoft.Extensions.DependencyInjection;

namespace Daybook.AspNetCore;

// Routes that create their command asynchronously, with a service of the application.
public static partial class DaybookEndpoints
{
    /// <summary>
    /// Maps an HTTP endpoint that creates a command from the request body and sends it. The endpoint can call a service first, for example
    /// to look up a price.
    /// </summary>
    /// <remarks>
    /// <para>A retry with the same idempotency key, body, URL and user gets the first outcome, even if the service's data has changed.
    /// Otherwise it behaves like the overload without a service.</para>
    /// <para>The application's gateways stop serving <typeparamref name="TCommand"/> at <c>commands/{name}</c>, where a client could send
    /// any price, unless it is listed with <see cref="DaybookHttpOptions.Expose"/>.</para>
    /// </remarks>
    /// <param name="group">The group that <see cref="MapDaybook"/> returned.</param>
    /// <param name="pattern">The route, such as <c>/rooms/{room}/holds</c>.</param>
    /// <param name="commandOf">Creates the command, with a service from the request's scope; take <see cref="IServiceProvider"/> for
    /// several. It may be called more than once, and may choose other aggregates each time. An
    /// <see cref="HttpProblemException"/> fails the request. A retry then gets its recorded outcome, except
    /// after 401 and 403, or if the book has a behavior that authorizes.</param>
    /// <param name="created">The address of what the command has created, for a 201 response; null if it creates nothing.</param>
    /// <exception cref="DaybookException"><see cref="ErrorCode.InvalidArgument"/>: the service is not registered.</exception>
    public static RouteHandlerBuilder MapCommand<TBody, TService, TCommand>(this RouteGroupBuilder group, string pattern,
        Func<TBody, CommandId, HttpCommandContext, TService, CancellationToken, Task<TCommand>> commandOf,
        Func<TCommand, string>? created = null)
        where TBody : notnull
        where TService : notnull
        where TCommand : notnull
    {
        ArgumentNullException.ThrowIfNull(group);
        ArgumentNullException.ThrowIfNull(commandOf);
        var services = ((IEndpointRouteBuilder)group).ServiceProvider;
        if (services.GetService<IServiceProviderIsService>()?.IsService(typeof(TService)) == false)
            throw new DaybookException(ErrorCode.InvalidArgument,
                $"The route '{pattern}' needs the service {typeof(TService)}, which is not registered. Add it to builder.Services.");
        ContextCommands.Of(services).Add(typeof(TCommand));
        var factory = new LookupFactory<TBody, TCommand>((body, id, request) => commandOf(
            body, id, request, request.Http.RequestServices.GetRequiredService<TService>(), request.Http.RequestAborted));
        return new CommandEndpoint<TBody, TCommand>(factory, new GatewayJson(services, null))
        {
            Created = created is null ? null : (_, command) => created(command),
            ShowsStream = false,
        }.Map(group, pattern).DescribesRoute();
    }

    /// <summary>
    /// Maps an HTTP endpoint without a request body that creates a command and sends it. The endpoint can call a service first, for example
    /// to look up a price.
    /// </summary>
    /// <remarks>It ignores any body, and otherwise behaves like the overload that takes a body and a service.</remarks>
    /// <param name="group">The group that <see cref="MapDaybook"/> returned.</param>
    /// <param name="pattern">The route, such as <c>/holds/{hold}/pay</c>.</param>
    /// <param name="commandOf">Creates the command. It may be called more than once.</param>
    /// <param name="created">The address of what the command has created, for a 201 response; null if it creates nothing.</param>
    public static RouteHandlerBuilder MapCommand<TService, TCommand>(this RouteGroupBuilder group, string pattern,
        Func<CommandId, HttpCommandContext, TService, CancellationToken, Task<TCommand>> commandOf, Func<TCommand, string>? created = null)
        where TService : notnull
        where TCommand : notnull
    {
        ArgumentNullException.ThrowIfNull(commandOf);
        return group.MapCommand<NoBody, TService, TCommand>(
            pattern, (_, id, request, service, token) => commandOf(id, request, service, token), created);
    }
}
