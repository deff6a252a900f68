using System.Diagnostics;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using Microsoft.Extensions.DependencyInjection;

namespace Daybook.AspNetCore;

/// <summary>Runs the requests of a group that separates tenants in their tenant's scope, so that every service sees it.</summary>
/// <param name="options">The options of the group.</param>
internal sealed class RequestTenant(DaybookHttpOptions options) : IObserver<KeyValuePair<string, object?>>
{
    private const string EndpointMatched = "Microsoft.AspNetCore.Routing.EndpointMatched";

    public static void Attach(RouteGroupBuilder group, DaybookHttpOptions options)
    {
        var services = ((IEndpointRouteBuilder)group).ServiceProvider;
        services.GetKeyedService<BookHost>(options.Book)?.Builder.Setup.SeparateTenants();
        var tenant = new RequestTenant(options);
        // A group cannot add middleware, but routing raises this event in the request's execution context, before authorization runs.
        // The subscription ends with the application's listener.
        services.GetService<DiagnosticListener>()?.Subscribe(tenant, name => name == EndpointMatched);
        ((IEndpointConventionBuilder)group).Finally(endpoint =>
        {
            if (endpoint.RequestDelegate is { } next)
                endpoint.RequestDelegate = context => tenant.ServeAsync(context, next);
        });
        group.AddEndpointFilterFactory((endpoint, next) => TenantArguments.Create(endpoint, next, options));
    }

    /// <summary>Runs the endpoints of a group without a tenant.</summary>
    public static void Leave(IEndpointConventionBuilder group, DaybookHttpOptions options) => group.Finally(endpoint =>
    {
        if (endpoint.RequestDelegate is not { } next)
            return;
        endpoint.RequestDelegate = async context =>
        {
            using var outside = HostOf(context, options).LeaveTenant();
            await next(context).ConfigureAwait(false);
        };
    });

    /// <summary>The book as the request's tenant sees it. The tenant is determined once, outside any scope.</summary>
    /// <exception cref="HttpProblemException">403: the request has no valid tenant.</exception>
    public static TenantBook BookOf(HttpContext context, DaybookHttpOptions options)
    {
        if (context.Items.TryGetValue(options, out var known))
            return (TenantBook)known!;
        using var outside = HostOf(context, options).LeaveTenant();
        var book = Find(context, options) ?? throw Forbidden("This request has no tenant.");
        context.Items[options] = book;
        return book;
    }

    /// <summary>Covers middleware and authorization handlers. Until there is a user with a tenant they have no scope, and can use the
    /// book to find out both inside <c>LeaveTenant</c>.</summary>
    public void OnNext(KeyValuePair<string, object?> value)
    {
        if (value is not { Key: EndpointMatched, Value: HttpContext context } || context.GetEndpoint()?.Metadata.Contains(options) != true)
            return;
        context.Response.RegisterForDispose(HostOf(context, options).EnterTenant(
            () => context.User.Identities.Any(identity => identity.IsAuthenticated) ? Find(context, options) : null));
    }

    public void OnCompleted()
    {
    }

    public void OnError(Exception error)
    {
    }

    /// <summary>Covers binding, filters, the handler and the writing of its result, for every kind of endpoint.</summary>
    private async Task ServeAsync(HttpContext context, RequestDelegate next)
    {
        TenantBook? book = null;
        var host = HostOf(context, options);
        using var entered = host.EnterTenant(() => book ??= BookOf(context, options));
        using var replaced = IBookHost.Of(WholeOf(context, options)) is { } other && other != host
            ? other.EnterTenant(() => book ??= BookOf(context, options))
            : null;
        context.Response.OnStarting(KeepPrivate, context.Response);
        try
        {
            await next(context).ConfigureAwait(false);
        }
        catch (HttpProblemException e) when (e.Status == StatusCodes.Status403Forbidden && !context.Response.HasStarted)
        {
            await ProblemResult.Of(e).ExecuteAsync(context).ConfigureAwait(false);
        }
    }

    /// <summary>Tenants share addresses, so no cache may reuse a response without asking, unless the endpoint says so.</summary>
    private static Task KeepPrivate(object response)
    {
        if (((HttpResponse)response).Headers is { CacheControl.Count: 0 } headers)
            headers.CacheControl = "private, no-cache";
        return Task.CompletedTask;
    }

    private static TenantBook? Find(HttpContext context, DaybookHttpOptions options)
    {
        if (options.TenantOf(context) is not { Length: > 0 } name)
            return null;
        var book = WholeOf(context, options);
        try
        {
            return book.ForTenant(name);
        }
        catch (DaybookException e) when (CommandGateway.SeparatesTenants(book))
        {
            throw Forbidden(e.Message);
        }
    }

    private static IDaybook WholeOf(HttpContext context, DaybookHttpOptions options) =>
        context.RequestServices.GetRequiredKeyedService<IDaybook>(options.Book);

    private static IBookHost HostOf(HttpContext context, DaybookHttpOptions options) =>
        context.RequestServices.GetRequiredKeyedService<IBookHost>(options.Book);

    private static HttpProblemException Forbidden(string detail) => new(StatusCodes.Status403Forbidden, "Forbidden", detail);
}
