using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Metadata;
using Microsoft.AspNetCore.Mvc;
using Microsoft.Extensions.DependencyInjection;

namespace Daybook.AspNetCore;

/// <summary>Applies the settings of a route and its gateway to the application's own endpoints.</summary>
internal sealed class EndpointSettings(RequestDelegate next)
{
    private IBookHost[]? _books;

    /// <summary>For each endpoint of a gateway's group, once it has all its metadata.</summary>
    public static void Apply(EndpointBuilder endpoint, DaybookHttpOptions options)
    {
        if (options.RecordUser)
            PassToCommands(endpoint);
        GatewayPolicies.Apply(endpoint, options);
        if (options.HasBodyLimit && endpoint.Metadata.OfType<SentType>().Any()
            && !endpoint.Metadata.OfType<IRequestSizeLimitMetadata>().Any())
            endpoint.Metadata.Add(new RequestSizeLimitAttribute(options.MaxBodyBytes));
    }

    /// <summary>Gives the endpoint's projections and user to the commands that its code sends. Daybook's own routes pass them as options.
    /// </summary>
    public static void PassToCommands(EndpointBuilder endpoint)
    {
        if (endpoint.RequestDelegate is { Target: not EndpointSettings } handler && !endpoint.Metadata.OfType<SentType>().Any())
            endpoint.RequestDelegate = new EndpointSettings(handler).ServeAsync;
    }

    private async Task ServeAsync(HttpContext context)
    {
        var services = context.RequestServices;
        _books ??= [.. services.GetServices<IBookHost>().Union(services.GetKeyedServices<IBookHost>(KeyedService.AnyKey))];
        using var entered = CommandGateway.EnterDefaults(ProjectionConventions.WaitedAt(context), CommandHeaders.UserOf(context), _books);
        await next(context).ConfigureAwait(false);
    }
}
