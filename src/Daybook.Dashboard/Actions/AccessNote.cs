using Daybook.Dashboard.Tenants;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;

namespace Daybook.Dashboard.Actions;

/// <summary>Tells a user who gets no actions why, and what they need.</summary>
internal static class AccessNote
{
    public static void Map(RouteGroupBuilder group, ActionGuard? guard) => group.MapGet("api/access", async (HttpRequest request) =>
        TypedResults.Json(new ActionResult(await NoteAsync(request.HttpContext, guard).ConfigureAwait(false)),
            ActionJson.Default.ActionResult)).WithMetadata(TenantAware.Mark);

    private static async Task<string?> NoteAsync(HttpContext context, ActionGuard? guard)
    {
        if (guard is null)
            return "Read-only: the application allows no actions. To allow them, set ActionPolicy in MapDaybookDashboard.";
        if (await guard.MayActAsync(context).ConfigureAwait(false))
            return null;
        var who = context.User.Identity is { IsAuthenticated: true }
            ? $"you are signed in as {ActionGuard.NameOf(context.User)}"
            : "you are not signed in";
        return $"Read-only: {who}. Actions need a user who satisfies the policy '{guard.Policy}', the dashboard's ActionPolicy.";
    }
}
