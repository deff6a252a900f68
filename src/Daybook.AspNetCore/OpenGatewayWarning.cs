using Daybook.Diagnostics;
using Microsoft.AspNetCore.Authorization;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;

namespace Daybook.AspNetCore;

/// <summary>Warns outside Development about a gateway that serves everything to everyone only because nobody chose otherwise.</summary>
internal static partial class OpenGatewayWarning
{
    /// <summary>Checks once the application has started, when the conventions of all groups around the endpoints are known.</summary>
    public static void Register(IServiceProvider services, string prefix, DaybookHttpOptions options)
    {
        if (!options.ServesAll || services.GetRequiredService<IHostEnvironment>().IsDevelopment())
            return;
        services.GetRequiredService<IHostApplicationLifetime>().ApplicationStarted.Register(() =>
        {
            if (services.GetService<IOptions<AuthorizationOptions>>()?.Value.FallbackPolicy is null
                && services.GetRequiredService<EndpointDataSource>().Endpoints.Any(endpoint => IsOpen(endpoint, options)))
                LogOpen(services.GetRequiredService<ILoggerFactory>().CreateSafeLogger(typeof(DaybookEndpoints).FullName!), prefix);
        });
    }

    /// <summary>Whether the application has chosen who may use an endpoint.</summary>
    public static bool HasAuthorization(EndpointMetadataCollection? metadata) =>
        metadata is not null && metadata.Any(item => item is IAuthorizeData or IAllowAnonymous or AuthorizationPolicy);

    private static bool IsOpen(Endpoint endpoint, DaybookHttpOptions options) =>
        endpoint.Metadata.GetMetadata<DaybookHttpOptions>() == options && !HasAuthorization(endpoint.Metadata);

    [LoggerMessage(2111, LogLevel.Warning,
        "MapDaybook exposes every command and aggregate at {Prefix} to everyone. Call Expose to limit what it serves, or " +
        "RequireAuthorization to limit who can use it")]
    private static partial void LogOpen(ILogger logger, string prefix);
}
