using System.Security.Claims;
using System.Text.Json;
using System.Text.Json.Serialization;
using Daybook.AspNetCore;
using Daybook.Core.Model;
using Daybook.Dashboard.Books;
using Daybook.Scheduling;
using Microsoft.AspNetCore.Authorization;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using Microsoft.Extensions.DependencyInjection;

namespace Daybook.Dashboard.Actions;

/// <summary>Changes the book for users who fulfil a policy. Each action is recorded in the book before it is done.</summary>
internal sealed class ActionEndpoints(ShownBook book, string policy)
{
    private static readonly JsonSerializerOptions s_strict =
        new(ActionJson.Default.Options) { UnmappedMemberHandling = JsonUnmappedMemberHandling.Disallow };

    /// <param name="group">The endpoints of the dashboard.</param>
    /// <param name="book">The book.</param>
    /// <param name="watch">Knows who owns what.</param>
    /// <param name="policy">What a user must fulfil to act; null for nobody.</param>
    public static void Map(RouteGroupBuilder group, ShownBook book, BookWatch watch, string? policy)
    {
        if (policy is null)
        {
            group.MapGet("api/actions", () => TypedResults.Json([], ActionJson.Default.StringArray));
            return;
        }
        var (endpoints, actions) = (new ActionEndpoints(book, policy), new BookActions(book, watch));
        group.MapGet("api/actions", (Delegate)endpoints.PossibleAsync);
        endpoints.Map<Resumption>(group, "resume", BookActions.Describe, actions.ResumeAsync);
        endpoints.Map<Truncation>(group, "truncate", BookActions.Describe, BookActions.TruncateAsync);
        endpoints.Map<Settlement>(group, "settle", BookActions.Describe, BookActions.SettleAsync);
        endpoints.Map<Rebuild>(group, "rebuild", BookActions.Describe, actions.RebuildAsync);
        endpoints.Map<Move>(group, "move", BookActions.Describe, actions.MoveAsync);
    }

    /// <summary>What the user may do and this process can, of what the page has buttons for.</summary>
    private async Task<IResult> PossibleAsync(HttpContext context)
    {
        var mayAct = await MayActAsync(context).ConfigureAwait(false);
        string[] possible = ["resume", "truncate", .. book.Builds is null ? [] : new[] { "rebuild" },
            .. book.Mover is null ? [] : new[] { "move" }];
        return TypedResults.Json(mayAct ? possible : [], ActionJson.Default.StringArray);
    }

    private async Task<bool> MayActAsync(HttpContext context) =>
        (await context.RequestServices.GetRequiredService<IAuthorizationService>().AuthorizeAsync(context.User, context, policy)
            .ConfigureAwait(false)).Succeeded;

    private void Map<TAsked>(
        RouteGroupBuilder group, string name, Func<TAsked, OperatorAction> describe,
        Func<TAsked, BookClient, CancellationToken, ValueTask<ActionResult>> act)
        where TAsked : notnull =>
        group.MapPost($"api/actions/{name}", async (HttpContext context, CancellationToken cancellationToken) =>
        {
            // AllowAnonymous on the page makes ASP.NET skip the policy of this endpoint, too
            if (context.GetEndpoint()?.Metadata.GetMetadata<IAllowAnonymous>() is not null
                && !await MayActAsync(context).ConfigureAwait(false))
                throw new HttpProblemException(StatusCodes.Status403Forbidden, "Not allowed",
                    "Actions need a user who fulfills the dashboard's ActionPolicy.");
            RequireOwnPage(context.Request);
            var asked = await JsonBody.ReadAsync<TAsked>(context.Request, s_strict).ConfigureAwait(false);
            var client = await book.ConnectedAsync(cancellationToken).ConfigureAwait(false);
            await RecordAsync(client, describe(asked) with { User = NameOf(context.User) }, cancellationToken).ConfigureAwait(false);
            return TypedResults.Json(await act(asked, client, cancellationToken).ConfigureAwait(false), ActionJson.Default.ActionResult);
        }).RequireAuthorization(policy);

    private static async Task RecordAsync(BookClient client, OperatorAction action, CancellationToken cancellationToken)
    {
        var recorded = new EventData(OperatorAction.Type, JsonSerializer.SerializeToUtf8Bytes(action, ActionJson.Default.OperatorAction));
        var outcome = await client.Streams.AppendAsync(
            OperatorAction.Stream, ExpectedVersion.Any, new[] { recorded }, new CommandId(Scheduler.ThreadPool.NewId()), null,
            cancellationToken).ConfigureAwait(false);
        if (outcome is not Outcome.Accepted)
            throw new DaybookException(ErrorCode.Unavailable, $"The action could not be recorded, so it was not done: {outcome}.");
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
            throw new HttpProblemException(StatusCodes.Status403Forbidden, "Another page",
                "Actions are taken from the dashboard alone; this request did not come from its page.");
    }

    private static string NameOf(ClaimsPrincipal user) =>
        user.Identity?.Name ?? (user.FindFirst(ClaimTypes.NameIdentifier) ?? user.FindFirst("sub"))?.Value ?? "somebody without a name";
}
