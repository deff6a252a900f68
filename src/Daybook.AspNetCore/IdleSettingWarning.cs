using Daybook.Diagnostics;
using Microsoft.AspNetCore.Authorization;
using Microsoft.AspNetCore.Routing;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;

namespace Daybook.AspNetCore;

/// <summary>Warns about options of a gateway that do not reach the endpoints that they seem to be for.</summary>
internal static partial class IdleSettingWarning
{
    /// <summary>Checks once the application has started, when all endpoints are known.</summary>
    public static void Register(IServiceProvider services, DaybookHttpOptions options, IReadOnlyCollection<Type> commands)
    {
        if (!options.Authorized.Concat(options.Creating).Any())
            return;
        services.GetRequiredService<IHostApplicationLifetime>().ApplicationStarted.Register(() =>
        {
            var logger = services.GetRequiredService<ILoggerFactory>().CreateSafeLogger(typeof(DaybookEndpoints).FullName!);
            var routes = services.GetRequiredService<EndpointDataSource>().Endpoints.OfType<RouteEndpoint>()
                .Where(each => each.Metadata.Contains(options) && each.Metadata.GetMetadata<ISuppressMatchingMetadata>() is null).ToList();
            foreach (var type in options.Creating.Where(type => !commands.Contains(type) || !options.ServesCommand(type)))
                LogIdle(logger, "Creates", type.Name, "because the gateway does not serve that command. Pass 'created' to MapCommand");
            foreach (var type in options.Authorized)
            {
                if (WhyIdle(type, options, routes, isServedState: !commands.Contains(type) && options.ServesAggregate(type)) is { } why)
                    LogIdle(logger, "Authorize", type.Name, why);
            }
        });
    }

    private static string? WhyIdle(Type type, DaybookHttpOptions options, List<RouteEndpoint> routes, bool isServedState)
    {
        var guarded = routes.FindAll(route => route.Metadata.Intersect(options.PoliciesOf(type), ReferenceEqualityComparer.Instance).Any());
        if (guarded.Find(route => route.Metadata.GetMetadata<IAllowAnonymous>() is not null) is { } open)
            return $"at {open.RoutePattern.RawText}, because AllowAnonymous overrides it. Remove one of them";
        if (routes.Find(route => route.Metadata.GetMetadata<SentType>()?.Command == type
            && !OpenGatewayWarning.HasAuthorization(route.Metadata)) is { } own)
            return $"at {own.RoutePattern.RawText}. Call RequireAuthorization or AllowAnonymous on that route";
        return guarded.Count > 0 || isServedState ? null
            : "because no route of Daybook serves that type. Call RequireAuthorization on your own endpoints";
    }

    [LoggerMessage(1562, LogLevel.Warning, "The gateway option {Option} for {Type} has no effect {Reason}")]
    private static partial void LogIdle(ILogger logger, string option, string type, string reason);
}
