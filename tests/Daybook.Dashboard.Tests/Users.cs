using System.Security.Claims;
using System.Text.Encodings.Web;
using Microsoft.AspNetCore.Authentication;
using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;

namespace Daybook.Dashboard.Tests;

/// <summary>Users who name themselves in a header or as their token, and a policy that lets some of them act.</summary>
internal static class Users
{
    public const string Header = "X-User";
    public const string Operators = "operators", Staff = "staff";

    public static void Add(WebApplicationBuilder builder)
    {
        builder.Services.AddAuthentication("header").AddScheme<AuthenticationSchemeOptions, ByHeader>("header", null);
        builder.Services.AddAuthorizationBuilder().AddPolicy(Operators, policy => policy.RequireUserName("ada"))
            .AddPolicy(Staff, policy => policy.RequireAuthenticatedUser());
    }

    /// <summary>Maps a dashboard whose requests run in a tenant's scope.</summary>
    public static void MapInTenant(WebApplication app, string path, string tenant)
    {
        app.Use(async (context, next) =>
        {
            using var scope = context.Request.Path.StartsWithSegments(path, StringComparison.Ordinal)
                ? app.Services.GetRequiredService<IDaybook>().EnterTenant(tenant)
                : null;
            await next(context);
        });
        app.MapDaybookDashboard(path, options => options.ActionPolicy = Operators);
    }

    private sealed class ByHeader(IOptionsMonitor<AuthenticationSchemeOptions> options, ILoggerFactory logging, UrlEncoder encoder)
        : AuthenticationHandler<AuthenticationSchemeOptions>(options, logging, encoder)
    {
        protected override Task<AuthenticateResult> HandleAuthenticateAsync() =>
            Task.FromResult((Request.Headers[Header] + Request.Headers.Authorization.ToString().Replace("Bearer ", "",
                StringComparison.Ordinal)) is { Length: > 0 } name
            ? AuthenticateResult.Success(
                new AuthenticationTicket(new ClaimsPrincipal(new ClaimsIdentity([new Claim(ClaimTypes.Name, name)], Scheme.Name)),
                    Scheme.Name))
            : AuthenticateResult.NoResult());
    }
}
