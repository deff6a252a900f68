using System.Security.Claims;
using Daybook.AspNetCore;
using Daybook.Diagnostics;
using Daybook.Terminals;
using Microsoft.AspNetCore.Authorization;
using Microsoft.AspNetCore.Authorization.Policy;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;

namespace Daybook.Dashboard.Actions;

/// <summary>Decides who may run an action.</summary>
internal sealed partial class ActionGuard(string policy, string? irreversiblePolicy, ILogger logger)
{
    /// <summary>The policy that every action needs.</summary>
    public string Policy => policy;

    /// <returns>Null if nobody may act.</returns>
    public static ActionGuard? Of(string? policy, string? irreversiblePolicy, IServiceProvider services, string logCategory)
    {
        if (policy is null && irreversiblePolicy is not null)
            throw new DaybookException(ErrorCode.InvalidArgument,
                "The dashboard's IrreversibleActionPolicy applies in addition to its ActionPolicy, which is not set. Set both.");
        return policy is null ? null : new ActionGuard(policy, irreversiblePolicy,
            TerminalText.Escaping(services.GetRequiredService<ILoggerFactory>().CreateSafeLogger(logCategory)));
    }

    public static string NameOf(ClaimsPrincipal user) =>
        user.Identity?.Name ?? (user.FindFirst(ClaimTypes.NameIdentifier) ?? user.FindFirst("sub"))?.Value ?? "somebody without a name";

    public async Task<bool> MayActAsync(HttpContext context) =>
        (await context.RequestServices.GetRequiredService<IAuthorizationService>().AuthorizeAsync(context.User, context, policy)
            .ConfigureAwait(false)).Succeeded;

    /// <summary>Evaluates the stricter policy with its own authentication schemes. As endpoint metadata, it would be merged with the
    /// other policies, and a login by any of their schemes would count.</summary>
    public async Task<bool> MayActIrreversiblyAsync(HttpContext context)
    {
        if (irreversiblePolicy is null)
            return true;
        var policies = context.RequestServices.GetRequiredService<IAuthorizationPolicyProvider>();
        if (await policies.GetPolicyAsync(irreversiblePolicy).ConfigureAwait(false) is not { } stricter)
        {
            LogUnknownPolicy(logger, irreversiblePolicy);
            return false;
        }
        var (evaluator, user) = (context.RequestServices.GetRequiredService<IPolicyEvaluator>(), context.User);
        try
        {
            var login = await evaluator.AuthenticateAsync(stricter, context).ConfigureAwait(false);
            return (await evaluator.AuthorizeAsync(stricter, login, context, context).ConfigureAwait(false)).Succeeded;
        }
        finally
        {
            context.User = user; // the evaluator replaces it
        }
    }

    public async Task RequireOperatorAsync(HttpContext context)
    {
        // AllowAnonymous on the page makes ASP.NET skip the policy of this endpoint, too
        if (context.GetEndpoint()?.Metadata.GetMetadata<IAllowAnonymous>() is not null && !await MayActAsync(context).ConfigureAwait(false))
            throw new HttpProblemException(StatusCodes.Status403Forbidden, "Not allowed",
                "Actions need a user who satisfies the dashboard's ActionPolicy.");
        RequireOwnPage(context.Request);
    }

    public async Task RequireIrreversibleAsync(HttpContext context, string action)
    {
        if (await MayActIrreversiblyAsync(context).ConfigureAwait(false))
            return;
        var user = NameOf(context.User);
        LogDenied(logger, action, user);
        throw new HttpProblemException(StatusCodes.Status403Forbidden, "Not allowed",
            $"The action '{action}' cannot be undone, so it needs a user who also satisfies the dashboard's IrreversibleActionPolicy. " +
            "Nothing was changed.");
    }

    /// <summary>A page of another site can have a browser send a request with the cookies of this one. Browsers name the origin of each,
    /// and no page can change that. Programs have no such cookies, and name this origin.</summary>
    private static void RequireOwnPage(HttpRequest request)
    {
        var site = request.Headers["Sec-Fetch-Site"].ToString();
        var isOwn = site.Length > 0
            ? site == "same-origin"
            : Uri.TryCreate(request.Headers.Origin, UriKind.Absolute, out var origin)
                && origin.Authority.Equals(request.Host.Value, StringComparison.OrdinalIgnoreCase);
        if (!isOwn)
            throw new HttpProblemException(StatusCodes.Status403Forbidden, "Cross-site request",
                "Actions must be sent from the dashboard's own page. This request came from another origin.");
    }

    [LoggerMessage(1920, LogLevel.Warning, "The action {Action} was denied to {User}, who does not satisfy the IrreversibleActionPolicy")]
    private static partial void LogDenied(ILogger logger, string action, string user);

    [LoggerMessage(1921, LogLevel.Error, "The IrreversibleActionPolicy {Policy} is not registered, so irreversible actions are denied")]
    private static partial void LogUnknownPolicy(ILogger logger, string policy);
}
