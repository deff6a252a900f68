using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;

namespace Daybook.AspNetCore;

/// <summary>The book of an endpoint: that of the group from <see cref="DaybookEndpoints.MapDaybook"/> which it is in;
/// otherwise the one without a key.</summary>
internal static class ServedBook
{
    /// <summary>The book, or the part of it that belongs to the request's tenant.</summary>
    /// <exception cref="HttpProblemException">403: tenants are separated, and the request has no valid one.</exception>
    public static IDaybook Of(HttpContext context)
    {
        var (book, options) = (WholeOf(context), OptionsOf(context));
        if (options is not { SeparatesTenants: true })
            return book;
        var tenant = options.TenantOf(context) is { Length: > 0 } name ? name : throw Forbidden("This request has no tenant.");
        try
        {
            return book.ForTenant(tenant);
        }
        catch (DaybookException e) when (IBookHost.Of(book) is not null)
        {
            throw Forbidden(e.Message);
        }
    }

    /// <summary>The book with all its tenants.</summary>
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
    public static string? TenantOf(HttpContext context) => OptionsOf(context)?.TenantOf(context);

    /// <summary>The tenant that an idempotency key belongs to. Outside of a gateway it is taken from the default header.</summary>
    public static string? KeyScopeOf(HttpContext context) => OptionsOf(context) is { } options
        ? options.TenantOf(context)
        : CommandHeaders.TextOf(context.Request, DaybookHttpOptions.TenantHeader);

    /// <summary>The options of the gateway; null for an endpoint outside of one.</summary>
    public static DaybookHttpOptions? OptionsOf(HttpContext context) => context.GetEndpoint()?.Metadata.GetMetadata<DaybookHttpOptions>();

    private static HttpProblemException Forbidden(string detail) => new(StatusCodes.Status403Forbidden, "Forbidden", detail);

    private static IBookHost? HostOf(HttpContext context) =>
        IBookHost.Of(WholeOf(context)) ?? context.RequestServices.GetKeyedService<IBookHost>(OptionsOf(context)?.Book);
}
