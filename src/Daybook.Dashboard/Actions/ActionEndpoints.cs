using System.Security.Claims;
using System.Text.Json;
using System.Text.Json.Serialization;
using Daybook.AspNetCore;
using Daybook.Core.Operations;
using Microsoft.AspNetCore.Authorization;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using Microsoft.Extensions.DependencyInjection;

namespace Daybook.Dashboard.Actions;

/// <summary>Lets users who fulfil a policy run the actions of an operator.</summary>
internal sealed class ActionEndpoints(HostedOperations book, string policy)
{
    private static readonly JsonSerializerOptions s_strict =
        new(ActionJson.Default.Options) { UnmappedMemberHandling = JsonUnmappedMemberHandling.Disallow };

    /// <param name="group">The endpoints of the dashboard.</param>
    /// <param name="book">The book.</param>
    /// <param name="policy">What a user must fulfil to act; null for nobody.</param>
    public static void Map(RouteGroupBuilder group, HostedOperations book, string? policy)
    {
        if (policy is null)
        {
            group.MapGet("api/actions", () => TypedResults.Json([], ActionJson.Default.StringArray));
            return;
        }
        var endpoints = new ActionEndpoints(book, policy);
        group.MapGet("api/actions", (Delegate)endpoints.PossibleAsync);
        endpoints.Map<Resumption>(group, "resume",
            (user, body, token) => book.ResumeAsync(user, body.Projection, body.Partition, body.Skip, token));
        endpoints.Map<Settlement>(group, "settle", (user, body, token) => book.SettleAsync(user, body.Partition, token));
        endpoints.Map<Rebuild>(group, "rebuild", (user, body, token) => book.RebuildAsync(user, body.Projection, token));
        endpoints.Map<Acceptance>(group, "accept", (user, body, token) => book.AcceptIncompleteAsync(user, body.Projection, token));
        endpoints.Map<Move>(group, "move", (user, body, token) => book.MoveAsync(user, body.Partition, body.Process, token));
        endpoints.Map<Finalization>(group, "finalize", (user, _, token) => book.FinalizeUpgradeAsync(user, token));
        endpoints.MapWithResult<Truncation>(group, "truncate", endpoints.TruncateAsync);
        endpoints.MapWithResult<Redaction>(group, "redact", endpoints.RedactAsync);
        endpoints.MapWithResult<Letter>(group, "replay", endpoints.ReplayAsync);
        endpoints.MapWithResult<Letter>(group, "drop", endpoints.DropAsync);
        foreach (var verb in (string[])["suspend", "resume", "delete"])
            endpoints.Map<TenantChange>(group, $"{verb}-tenant",
                (user, body, token) => book.ChangeTenantAsync(user, verb, body.Tenant, token));
    }

    private async Task<ActionResult> ReplayAsync(string user, Letter body, CancellationToken cancellationToken)
    {
        var result = await book.ReplayAsync(user, body.Reaction, new(body.Stream), new(body.Version), cancellationToken)
            .ConfigureAwait(false);
        return new ActionResult(result.Succeeded ? null : $"The reaction failed again, so the dead letter stays: {result.Error}");
    }

    private async Task<ActionResult> DropAsync(string user, Letter body, CancellationToken cancellationToken)
    {
        var wasThere = await book.DropAsync(user, body.Reaction, new(body.Stream), new(body.Version), cancellationToken)
            .ConfigureAwait(false);
        return new ActionResult(wasThere ? null : "There is no such dead letter; it may have been replayed or dropped in the meantime.");
    }

    private async Task<ActionResult> TruncateAsync(string user, Truncation body, CancellationToken cancellationToken)
    {
        var kept = await book.TruncateAsync(user, body.Partition, body.Before, cancellationToken).ConfigureAwait(false);
        return new ActionResult(kept.Value >= body.Before ? null
            : $"Records from offset {kept.Value} were kept because recovery or the command window still needs them. Try again later.");
    }

    private async Task<ActionResult> RedactAsync(string user, Redaction body, CancellationToken cancellationToken)
    {
        var request = new RedactionRequest(new StreamId(body.Stream), body.Versions, body.Fields, body.Reason) { User = user };
        var report = await book.RedactAsync(request, body.Tenant, body.DryRun, cancellationToken).ConfigureAwait(false);
        return new ActionResult(report.Streams.Count == 0 ? null : report.ToString());
    }

    /// <summary>What the user may do and this process can, of what the page has buttons for.</summary>
    private async Task<IResult> PossibleAsync(HttpContext context)
    {
        var mayAct = await MayActAsync(context).ConfigureAwait(false);
        string[] possible =
        [
            "resume", "truncate", "replay", "drop", "finalize", "redact",
            "suspend-tenant", "resume-tenant", "delete-tenant",
            .. book.CanRebuild ? new[] { "rebuild" } : [], .. book.CanMove ? new[] { "move" } : [],
        ];
        return TypedResults.Json(mayAct ? possible : [], ActionJson.Default.StringArray);
    }

    private async Task<bool> MayActAsync(HttpContext context) =>
        (await context.RequestServices.GetRequiredService<IAuthorizationService>().AuthorizeAsync(context.User, context, policy)
            .ConfigureAwait(false)).Succeeded;

    private void Map<TBody>(RouteGroupBuilder group, string name, Func<string, TBody, CancellationToken, Task> act)
        where TBody : notnull =>
        MapWithResult<TBody>(group, name, async (user, body, token) =>
        {
            await act(user, body, token).ConfigureAwait(false);
            return new ActionResult();
        });

    private void MapWithResult<TBody>(RouteGroupBuilder group, string name, Func<string, TBody, CancellationToken, Task<ActionResult>> act)
        where TBody : notnull =>
        group.MapPost($"api/actions/{name}", async (HttpContext context, CancellationToken cancellationToken) =>
        {
            // AllowAnonymous on the page makes ASP.NET skip the policy of this endpoint, too
            if (context.GetEndpoint()?.Metadata.GetMetadata<IAllowAnonymous>() is not null
                && !await MayActAsync(context).ConfigureAwait(false))
                throw new HttpProblemException(StatusCodes.Status403Forbidden, "Not allowed",
                    "Actions need a user who satisfies the dashboard's ActionPolicy.");
            RequireOwnPage(context.Request);
            var body = await JsonBody.ReadAsync<TBody>(context.Request, s_strict).ConfigureAwait(false);
            var result = await act(NameOf(context.User), body, cancellationToken).ConfigureAwait(false);
            return TypedResults.Json(result, ActionJson.Default.ActionResult);
        }).RequireAuthorization(policy);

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

    private static string NameOf(ClaimsPrincipal user) =>
        user.Identity?.Name ?? (user.FindFirst(ClaimTypes.NameIdentifier) ?? user.FindFirst("sub"))?.Value ?? "somebody without a name";
}
