using Daybook.Core.Operations;
using Daybook.Dashboard.Tenants;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;

namespace Daybook.Dashboard.Actions;

/// <summary>The actions of an operator, for the page and the tool.</summary>
internal sealed class ActionEndpoints(HostedOperations book)
{
    /// <param name="group">The endpoints of the dashboard.</param>
    /// <param name="book">The book.</param>
    /// <param name="guard">Decides who may act; null for nobody.</param>
    public static void Map(RouteGroupBuilder group, HostedOperations book, ActionGuard? guard)
    {
        AccessNote.Map(group, guard);
        if (guard is null)
            group.MapGet("api/actions", () => TypedResults.Json([], ActionJson.Default.StringArray)).WithMetadata(TenantAware.Mark);
        else
            new ActionEndpoints(book).MapAll(new ActionRoutes(group, guard));
    }

    private void MapAll(ActionRoutes routes)
    {
        routes.MapLists(Possible);
        routes.MapWithResult<Resumption>("resume", Risk.Routine,
            body => Reach.OfStreams(token => book.FailedStreamsAsync(body.Projection, body.Partition, body.Skip, token)),
            async (user, body, token) =>
                new ActionResult(await book.ResumeAsync(user, body.Projection, body.Partition, body.Skip, token).ConfigureAwait(false)),
            irreversibleForm: ("skip", body => body.Skip is not null));
        routes.Map<Settlement>("settle", Risk.Routine, Reach.WholeBook,
            (user, body, token) => book.SettleAsync(user, body.Partition, token));
        routes.Map<Rebuild>("rebuild", Risk.Routine, Reach.WholeBook,
            (user, body, token) => book.RebuildAsync(user, body.Projection, token));
        routes.Map<Move>("move", Risk.Routine, Reach.WholeBook,
            (user, body, token) => book.MoveAsync(user, body.Partition, body.Process, token));
        routes.Map<PauseChange>("pause-consumer", Risk.Routine, Reach.WholeBook,
            (user, body, token) => book.PauseConsumerAsync(user, body.Name, body.Reason, token));
        routes.Map<PauseChange>("resume-consumer", Risk.Routine, Reach.WholeBook,
            (user, body, token) => book.ResumeConsumerAsync(user, body.Name, token));
        routes.MapWithResult<RewindOrder>("rewind", Risk.Irreversible, Reach.WholeBook, RewindAsync);
        routes.MapWithResult<Letter>("replay", Risk.Routine, body => Reach.OfStreams([body.Stream]), ReplayAsync);
        routes.MapWithResult<Letter>("drop", Risk.Irreversible, body => Reach.OfStreams([body.Stream]), DropAsync);
        routes.Map<Acceptance>("accept", Risk.Irreversible, Reach.WholeBook,
            (user, body, token) => book.AcceptIncompleteAsync(user, body.Projection, token));
        routes.Map<Acceptance>("accept-order", Risk.Irreversible, Reach.WholeBook,
            (user, body, token) => book.AcceptOrderAsync(user, body.Projection, token));
        routes.Map<Retirement>("retire-subscription", Risk.Irreversible, Reach.WholeBook,
            (user, body, token) => book.RetireSubscriptionAsync(user, body.Subscription, token));
        routes.Map<Finalization>("finalize", Risk.Irreversible, Reach.WholeBook,
            (user, _, token) => book.FinalizeUpgradeAsync(user, token));
        routes.MapWithResult<Truncation>("truncate", Risk.Irreversible, Reach.WholeBook, TruncateAsync);
        routes.MapWithResult<Redaction>("redact", Risk.Irreversible, body => Reach.OfStreams([body.Stream], body.Tenant), RedactAsync);
        routes.MapWithResult<Deletion>("delete-aggregates", Risk.Irreversible,
            body => Reach.OfStreams(body.Streams ?? [], body.Tenant), DeleteAsync);
        routes.MapWithResult<TenantChange>("delete-tenant", Risk.Irreversible, body => Reach.OfTenant(body.Tenant),
            async (user, body, token) =>
                new ActionResult((await book.DeleteTenantAsync(user, body.Tenant, body.Force, token).ConfigureAwait(false)).ToString()));
        foreach (var verb in new[] { "suspend", "resume" })
            routes.Map<TenantChange>($"{verb}-tenant", Risk.Routine, body => Reach.OfTenant(body.Tenant),
                (user, body, token) => book.ChangeTenantAsync(user, verb, body.Tenant, token));
    }

    private async Task<ActionResult> RewindAsync(string user, RewindOrder body, CancellationToken cancellationToken)
    {
        var (events, note) = await book.RewindAsync(user, body, cancellationToken).ConfigureAwait(false);
        return new ActionResult(note, events);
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
        var request = new RedactionRequest(new StreamId(body.Stream), body.Versions, body.Fields, body.Reason)
        {
            User = user, IncludeDoubtful = body.IncludeDoubtful, ExcludeDoubtful = body.ExcludeDoubtful, Force = body.Force,
        };
        var report = await book.RedactAsync(request, body.Tenant, body.DryRun, cancellationToken).ConfigureAwait(false);
        return new ActionResult(report.Streams.Count == 0 ? null : report.ToString());
    }

    private async Task<ActionResult> DeleteAsync(string user, Deletion body, CancellationToken cancellationToken)
    {
        var report = await book.DeleteAggregatesAsync(user, body.Streams ?? [], body.Tenant, body.DryRun, body.Force, cancellationToken)
            .ConfigureAwait(false);
        return new ActionResult(report.ToString());
    }

    private string[] Possible() =>
    [
        "resume", "truncate", "replay", "drop", "finalize", "redact", "suspend-tenant", "resume-tenant", "delete-tenant",
        "delete-aggregates", "pause-consumer", "resume-consumer", "rewind",
        .. book.CanRebuild ? new[] { "rebuild" } : [], .. book.CanMove ? new[] { "move" } : [],
    ];
}
