using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;

namespace Daybook.AspNetCore;

/// <summary>The book of an endpoint: that of the group from <see cref="DaybookEndpoints.MapDaybook"/> which it is in;
/// otherwise the one without a key.</summary>
internal static class ServedBook
{
    /// <summary>The book, or the part of it that belongs to the request's tenant.</summary>
    /// <exception cref="HttpProblemException">403: tenants are separated, and the request has no valid one.</exception>
    public static IDaybook Of(HttpContext context) => TenantBookOf(context) ?? WholeOf(context);

    /// <summary>The tenant whose scope the request is served in; null for none.</summary>
    public static string? ScopeOf(HttpContext context) => TenantBookOf(context)?.Tenant ?? CommandGateway.InnermostTenant;

    /// <summary>The book as it is injected, which follows the scope of the calling code.</summary>
    public static IDaybook WholeOf(HttpContext context) =>
        context.RequestServices.GetRequiredKeyedService<IDaybook>(OptionsOf(context)?.Book);

    /// <summary>False if the application has registered its own book, without a host of Daybook.</summary>
    public static bool IsConnected(HttpContext context) => HostOf(context) is not null;

    /// <summary>Its gateway; null unless <see cref="IsConnected"/>.</summary>
    public static async ValueTask<CommandGateway?> GatewayAsync(HttpContext context) =>
        HostOf(context) is { } host
            ? (await CommandGateway.OfAsync(host, context.RequestAborted).ConfigureAwait(false)).For(Of(context))
            : null;

    /// <summary>On whose behalf a command is sent; null for nobody's.</summary>
    public static string? TenantOf(HttpContext context) => TenantBookOf(context)?.Tenant ?? OptionsOf(context)?.TenantOf(context);

    /// <summary>The tenant that an idempotency key belongs to. Unless a gateway says otherwise, it is that in the header.</summary>
    public static string? KeyScopeOf(HttpContext context) => OptionsOf(context) is { HasTenantOf: true }
        ? TenantOf(context)
        : CommandHeaders.TextOf(context.Request, DaybookHttpOptions.TenantHeader);

    /// <summary>The options of the gateway; null for an endpoint outside of one.</summary>
    public static DaybookHttpOptions? OptionsOf(HttpContext context) => context.GetEndpoint()?.Metadata.GetMetadata<DaybookHttpOptions>();

    /// <summary>Its host; null unless <see cref="IsConnected"/>.</summary>
    public static IBookHost? HostOf(HttpContext context) =>
        IBookHost.Of(WholeOf(context)) ?? context.RequestServices.GetKeyedService<IBookHost>(OptionsOf(context)?.Book);

    private static TenantBook? TenantBookOf(HttpContext context) =>
        OptionsOf(context) is { SeparatesTenants: true } options ? RequestTenant.BookOf(context, options) : null;
}
