using System.Net;
using Daybook.AspNetCore;
using Microsoft.AspNetCore.Authorization;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace Daybook.Dashboard.Pages;

/// <summary>Keeps the page closed until the application has chosen who may see it, and keeps other pages and hosts out of it.</summary>
/// <param name="token">Admits where no policy applies; null for none.</param>
/// <param name="allowsLocal">Whether requests that look local are admitted. Those of a proxy on this machine may look so.</param>
internal sealed class PageGuard(PageToken? token, bool allowsLocal)
{
    private const string Policy =
        "default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self' data:; connect-src 'self'; base-uri 'none'; form-action " +
        "'none'; frame-ancestors 'none'";

    /// <summary>A proxy that adds one of these shows that the browser is not on this machine.</summary>
    private static readonly string[] s_forwarded = ["Forwarded", "X-Forwarded-For", "X-Forwarded-Host", "X-Real-IP", "Via"];

    /// <exception cref="DaybookException"><see cref="ErrorCode.InvalidArgument"/>: the token is too short.</exception>
    public static PageGuard Of(string? token, bool allowsLocal, IServiceProvider services) => new(
        (token ?? services.GetService<IConfiguration>()?[PageToken.Setting]) is { } secret ? new PageToken(secret) : null,
        allowsLocal || services.GetRequiredService<IHostEnvironment>().IsDevelopment());

    public ValueTask<object?> InvokeAsync(EndpointFilterInvocationContext invocation, EndpointFilterDelegate next)
    {
        var context = invocation.HttpContext;
        var headers = context.Response.Headers;
        headers.ContentSecurityPolicy = Policy;
        headers.XContentTypeOptions = "nosniff";
        headers["Referrer-Policy"] = "no-referrer";
        headers.CacheControl = "no-store";
        return Admits(context) ? next(invocation) : ValueTask.FromResult<object?>(ProblemResult.Of(Refusal(context), showsCause: true));
    }

    private bool Admits(HttpContext context)
    {
        var metadata = context.GetEndpoint()?.Metadata;
        var isChosen = metadata is not null && metadata.Any(item => item is IAuthorizeData or IAllowAnonymous or AuthorizationPolicy);
        var hasPolicy = isChosen && metadata!.GetMetadata<IAllowAnonymous>() is null;
        return hasPolicy || (allowsLocal && IsFromHere(context)) || (token?.IsIn(context.Request) ?? isChosen);
    }

    private HttpProblemException Refusal(HttpContext context)
    {
        if (token is null)
            return new(StatusCodes.Status403Forbidden, "The dashboard is closed",
                "The dashboard shows events and states, so " +
                (allowsLocal ? "it accepts only local requests. " : "it is closed outside the Development environment. ") +
                "To open it, require a policy with MapDaybookDashboard().RequireAuthorization(\"policy\"), or set a token in " +
                $"DashboardOptions.Token or the configuration value {PageToken.Setting}. To opt " +
                "out, set AllowLocalRequests if no proxy runs on this machine, or add .AllowAnonymous() " +
                "if everybody may see it.");
        context.Response.Headers.WWWAuthenticate = PageToken.Challenge;
        return new(StatusCodes.Status401Unauthorized, "Token required",
            "The dashboard needs its token. In a browser, enter it as the password, with any user name. Pass it to the tool with --token " +
            "or the variable DAYBOOK_TOKEN.");
    }

    /// <summary>The name of the host is compared as well: that of an attacker's page may resolve to this machine.</summary>
    private static bool IsFromHere(HttpContext context) =>
        context.Connection.RemoteIpAddress is { } address && IPAddress.IsLoopback(address)
        && !Array.Exists(s_forwarded, context.Request.Headers.ContainsKey)
        && (context.Request.Host.Host is "localhost"
            || (IPAddress.TryParse(context.Request.Host.Host, out var host) && IPAddress.IsLoopback(host)));
}
