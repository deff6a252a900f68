using System.Text.Json;
using System.Text.Json.Serialization;
using Daybook.AspNetCore;
using Daybook.Dashboard.Tenants;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;

namespace Daybook.Dashboard.Actions;

/// <summary>Which policies an action needs.</summary>
internal enum Risk
{
    /// <summary>It gives up data, work or a way back for good, and also needs the stricter policy.</summary>
    Irreversible,

    /// <summary>Nothing is lost by it.</summary>
    Routine,
}

/// <summary>Maps actions behind their guard. An action cannot be mapped without its <see cref="Risk"/> and its <see cref="Reach"/>.
/// </summary>
internal sealed class ActionRoutes(RouteGroupBuilder group, ActionGuard guard)
{
    private static readonly JsonSerializerOptions s_strict =
        new(ActionJson.Default.Options) { UnmappedMemberHandling = JsonUnmappedMemberHandling.Disallow };

    private readonly List<string> _irreversible = [];

    /// <summary>Maps the lists that tell the page what its user may do, and what the stricter policy denies.</summary>
    /// <param name="possible">The actions that this process can run, and that the page has buttons for.</param>
    public void MapLists(Func<string[]> possible)
    {
        MapList("api/actions", denied => [.. possible().Except(denied)]);
        MapList("api/denied-actions", denied => denied);
    }

    /// <summary>Maps an action without a result.</summary>
    public void Map<TBody>(string name, Risk risk, Func<TBody, Reach> reachOf, Func<string, TBody, CancellationToken, Task> act,
        (string Name, Func<TBody, bool> Matches)? irreversibleForm = null)
        where TBody : notnull =>
        MapWithResult<TBody>(name, risk, reachOf, async (user, body, token) =>
        {
            await act(user, body, token).ConfigureAwait(false);
            return new ActionResult();
        }, irreversibleForm);

    /// <param name="name">The last segment of the route.</param>
    /// <param name="risk">Which policies it needs.</param>
    /// <param name="reachOf">Whose data it changes.</param>
    /// <param name="act">Runs it for a user.</param>
    /// <param name="irreversibleForm">The bodies that make a routine action irreversible, and its name then.</param>
    public void MapWithResult<TBody>(
        string name, Risk risk, Func<TBody, Reach> reachOf, Func<string, TBody, CancellationToken, Task<ActionResult>> act,
        (string Name, Func<TBody, bool> Matches)? irreversibleForm = null)
        where TBody : notnull
    {
        if ((risk == Risk.Routine ? irreversibleForm?.Name : name) is { } guarded)
            _irreversible.Add(guarded);
        group.MapPost($"api/actions/{name}", async (HttpContext context, CancellationToken cancellationToken) =>
        {
            await guard.RequireOperatorAsync(context).ConfigureAwait(false);
            if (risk != Risk.Routine)
                await guard.RequireIrreversibleAsync(context, name).ConfigureAwait(false);
            var body = await JsonBody.ReadAsync<TBody>(context.Request, s_strict).ConfigureAwait(false);
            if (irreversibleForm is { } form && form.Matches(body))
                await guard.RequireIrreversibleAsync(context, form.Name).ConfigureAwait(false);
            if (TenantLimit.Of(context.Request) is { } limit)
                await reachOf(body).RequireWithinAsync(limit, cancellationToken).ConfigureAwait(false);
            var result = await act(ActionGuard.NameOf(context.User), body, cancellationToken).ConfigureAwait(false);
            return TypedResults.Json(result, ActionJson.Default.ActionResult);
        }).RequireAuthorization(guard.Policy).WithMetadata(TenantAware.Mark);
    }

    private void MapList(string route, Func<string[], string[]> ofDenied) => group.MapGet(route, async (HttpRequest request) =>
    {
        string[] names = [];
        if (await guard.MayActAsync(request.HttpContext).ConfigureAwait(false))
            names = ofDenied(await guard.MayActIrreversiblyAsync(request.HttpContext).ConfigureAwait(false) ? [] : [.. _irreversible]);
        return TypedResults.Json(names, ActionJson.Default.StringArray);
    }).WithMetadata(TenantAware.Mark);
}
