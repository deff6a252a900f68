using Daybook.Hosting;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using Microsoft.Extensions.DependencyInjection;

namespace Daybook.AspNetCore;

/// <summary>Extension methods that map HTTP endpoints for sending commands and for reading aggregates and events.</summary>
public static partial class DaybookEndpoints
{
    /// <summary>
    /// Maps <c>POST {prefix}/commands/{name}</c>, which sends a command by the name of its type, and <c>GET
    /// {prefix}/aggregates/{category}/{key}</c>, which reads the state of an aggregate.
    /// </summary>
    /// <remarks>
    /// <para>It works in every host that has an <see cref="IDaybook"/>, even if other processes own the partitions.</para>
    /// <para>Choose what is exposed with <see cref="DaybookHttpOptions.Expose"/>, and restrict access with <c>RequireAuthorization</c>.
    /// Outside the Development environment, the application does not start until you have chosen what is exposed, and each endpoint of
    /// the group has a policy or <c>AllowAnonymous</c>. Bodies use the application's JSON options (<c>ConfigureHttpJsonOptions</c>).</para>
    /// </remarks>
    /// <param name="endpoints">The application.</param>
    /// <param name="prefix">The path before all endpoints. Default <c>/daybook</c>.</param>
    /// <param name="configure">Chooses what is served, and to whom.</param>
    /// <returns>
    /// The route group, for conventions such as <c>RequireAuthorization</c>. Endpoints that you add to it get the same error handling.
    /// </returns>
    /// <exception cref="DaybookException">The host has no book, or a registration or option is wrong; the message names it.</exception>
    /// <example>
    /// <code>
    /// app.MapDaybook("/api", options => options.Expose&lt;Transfer>().Expose&lt;Account>()).RequireAuthorization();
    /// </code>
    /// </example>
    public static RouteGroupBuilder MapDaybook(this IEndpointRouteBuilder endpoints, string prefix = "/daybook",
        Action<DaybookHttpOptions>? configure = null)
    {
        ArgumentNullException.ThrowIfNull(endpoints);
        var options = new DaybookHttpOptions { Prefix = prefix, Reserved = ContextCommands.Of(endpoints.ServiceProvider) };
        configure?.Invoke(options);
        var catalog = endpoints.ServiceProvider.GetKeyedService<BookCatalog>(options.Book)
            ?? throw new DaybookException(ErrorCode.InvalidArgument,
            $"{nameof(MapDaybook)} needs a book in the host{(options.Book is null ? "" : $" with the key '{options.Book}'")}; " +
            $"call builder.{nameof(DaybookHostingExtensions.AddDaybook)}(…) before the application is built.");
        options.Check(catalog.Commands.Concat(catalog.Aggregates.Select(aggregate => aggregate.StateType)).ToHashSet());
        options.Catalog = catalog;
        SchemaNames.KeepDistinct(endpoints.ServiceProvider);

        var json = new GatewayJson(endpoints.ServiceProvider, catalog);
        var group = endpoints.MapGroup(prefix).WithTags("Daybook").WithMetadata(options);
        group.AddEndpointFilter(ProblemFilter.InvokeForClientAsync);
        ((IEndpointConventionBuilder)group).Finally(endpoint => EndpointSettings.Apply(endpoint, options));
        if (options.SeparatesTenants)
            RequestTenant.Attach(group, options);
        else if (options.LeavesTenant)
            RequestTenant.Leave(group, options);
        GatewayCheck.Add(endpoints, group);
        new CommandEndpoints(group, catalog.WithCommands(options.ServesCommand), options, json).Map();
        PluginCommands.Map(group, catalog, options);
        AggregateEndpoints.Map(group, [.. catalog.Aggregates.Where(aggregate => options.ServesAggregate(aggregate.StateType))], options,
            json);
        return group;
    }

    /// <summary>Maps an HTTP endpoint at your own route that creates a command from the request body and sends it.</summary>
    /// <remarks>
    /// The endpoint has the same headers, validation and responses as those of <see cref="MapDaybook"/>, and uses the application's JSON
    /// options (<c>ConfigureHttpJsonOptions</c>).
    /// </remarks>
    /// <param name="group">
    /// The group that <see cref="MapDaybook"/> returned, which supplies the book, tenant and error handling. With any other group, handle
    /// exceptions yourself (<see cref="ProblemResult"/>).
    /// </param>
    /// <param name="pattern">The route pattern.</param>
    /// <param name="commandOf">
    /// Creates the command from the body and the client's command id. It may be called more than once. An
    /// <see cref="HttpProblemException"/> fails the request, unless the command has a recorded outcome.
    /// </param>
    /// <param name="created">Returns the URL of the created resource, for a 201 response; null if the command creates nothing.</param>
    /// <example>
    /// <code>
    /// var api = app.MapDaybook("/api", options => options.ExposeNothing());
    /// api.MapCommand("/transfers", (TransferBody body, CommandId id) => new Transfer(body.From, body.To, body.Amount));
    /// </code>
    /// </example>
    public static RouteHandlerBuilder MapCommand<TBody, TCommand>(
        this RouteGroupBuilder group, string pattern, Func<TBody, CommandId, TCommand> commandOf, Func<TCommand, string>? created = null)
        where TBody : notnull
        where TCommand : notnull
    {
        ArgumentNullException.ThrowIfNull(group);
        ArgumentNullException.ThrowIfNull(commandOf);
        var json = new GatewayJson(((IEndpointRouteBuilder)group).ServiceProvider, null);
        return new CommandEndpoint<TBody, TCommand>((body, id, _) => commandOf(body, id), json)
        {
            Created = created is null ? null : (_, command) => created(command),
        }.Map(group, pattern);
    }

    /// <summary>Maps an HTTP endpoint that creates a command from the request body, the user and the route values, and sends it.</summary>
    /// <remarks>
    /// <para>It has the same headers and responses as the <c>MapDaybook</c> endpoints, except that a conflict response omits the stream's
    /// name.</para>
    /// <para>The application's gateways stop serving <typeparamref name="TCommand"/> at <c>commands/{name}</c>, where a client could name
    /// any user in the body, unless it is listed with <see cref="DaybookHttpOptions.Expose"/>.</para>
    /// </remarks>
    /// <param name="group">The group that <see cref="MapDaybook"/> returned; or another one, in an application that handles exceptions
    /// itself (<see cref="ProblemResult"/>).</param>
    /// <param name="pattern">The route, such as <c>/accounts/{account}/payments</c>.</param>
    /// <param name="commandOf">Creates the command. It may be called more than once, and may generate new ids each time.
    /// An <see cref="HttpProblemException"/> fails the request. A recorded outcome takes precedence, except over 401 and 403.</param>
    /// <param name="created">The address of what the command has created, for a 201 response; null if it creates nothing.</param>
    public static RouteHandlerBuilder MapCommand<TBody, TCommand>(this RouteGroupBuilder group, string pattern,
        Func<TBody, CommandId, HttpCommandContext, TCommand> commandOf, Func<TCommand, string>? created = null)
        where TBody : notnull
        where TCommand : notnull
    {
        ArgumentNullException.ThrowIfNull(group);
        ArgumentNullException.ThrowIfNull(commandOf);
        var services = ((IEndpointRouteBuilder)group).ServiceProvider;
        ContextCommands.Of(services).Add(typeof(TCommand));
        return new CommandEndpoint<TBody, TCommand>(commandOf, new GatewayJson(services, null))
        {
            Created = created is null ? null : (_, command) => created(command),
            ShowsStream = false,
        }.Map(group, pattern).DescribesRoute();
    }

    /// <summary>Maps an HTTP endpoint that creates a command from the user and the route values, and sends it.</summary>
    /// <remarks>It ignores any body, and otherwise behaves like the overload that also takes a body.</remarks>
    /// <param name="group">The group that <see cref="MapDaybook"/> returned.</param>
    /// <param name="pattern">The route, such as <c>/orders/{order}/cancel</c>.</param>
    /// <param name="commandOf">Creates the command. It may be called more than once, and may generate new ids each time.</param>
    /// <param name="created">The address of what the command has created, for a 201 response; null if it creates nothing.</param>
    public static RouteHandlerBuilder MapCommand<TCommand>(this RouteGroupBuilder group, string pattern,
        Func<CommandId, HttpCommandContext, TCommand> commandOf, Func<TCommand, string>? created = null)
        where TCommand : notnull
    {
        ArgumentNullException.ThrowIfNull(commandOf);
        return group.MapCommand<NoBody, TCommand>(pattern, (_, id, request) => commandOf(id, request), created);
    }

    /// <summary>
    /// Maps an endpoint that returns a consistent snapshot of several aggregates: <c>GET
    /// {prefix}/aggregates?id=account/alice&amp;id=account/bob</c>.
    /// </summary>
    /// <remarks>
    /// <para>Only exposed aggregates are served, and the caller must satisfy the authorization policy of each requested one. With
    /// <c>asOf=2026-03-31</c> it returns them as they were at that time.</para>
    /// <para>It has no route value <c>key</c>. If the application limits access by that value or by the path, apply the same limit to the
    /// query parameter <c>id</c>.</para>
    /// </remarks>
    /// <param name="group">The group that <see cref="MapDaybook"/> returned.</param>
    /// <param name="pattern">The address.</param>
    /// <returns>The endpoint, for conventions such as <c>RequireAuthorization</c>.</returns>
    public static RouteHandlerBuilder MapReadTogether(this RouteGroupBuilder group, string pattern = "/aggregates")
    {
        ArgumentNullException.ThrowIfNull(group);
        var route = group.MapGet(pattern, new ReadTogetherEndpoint().ReadAsync).WithMetadata(new TogetherRoute());
        GatewayCheck.Add(group, route);
        return route.Produces<AggregateState[]>().ProducesProblems(400, 404, 410, 503).DescribesAsOf();
    }

    /// <summary>
    /// Maps an endpoint that streams existing and new events as server-sent events. A client that reconnects with its last event id
    /// continues without gaps or duplicates. Heartbeats keep an idle connection open (<see cref="DaybookHttpOptions.EventHeartbeat"/>).
    /// </summary>
    /// <remarks>
    /// The caller must satisfy the <see cref="DaybookHttpOptions.Authorize"/> policy of the filter's category. If the filter has no
    /// category, the policies of all aggregates apply.
    /// </remarks>
    /// <param name="group">The group that <see cref="MapDaybook"/> returned.</param>
    /// <param name="pattern">The route pattern.</param>
    /// <param name="filter">The events to expose. Null selects all, and is allowed only if all aggregates are exposed.</param>
    /// <returns>The endpoint, for conventions such as <c>RequireAuthorization</c>.</returns>
    public static RouteHandlerBuilder MapEvents(this RouteGroupBuilder group, string pattern = "/events", EventFilter? filter = null)
    {
        ArgumentNullException.ThrowIfNull(group);
        var route = group.MapGet(pattern, new EventEndpoint(filter).ReadAsync).WithMetadata(new EventRoute(filter));
        GatewayCheck.Add(group, route);
        return route.Produces<StreamedEvent>(StatusCodes.Status200OK, "text/event-stream").ProducesProblems(400, 410, 503);
    }
}
