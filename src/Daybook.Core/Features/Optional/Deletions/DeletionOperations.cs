using System.Text.Json.Nodes;
using Daybook.Core.Features;
using Daybook.Core.Model;

namespace Daybook.Core.Operations;

internal abstract partial class BookOperations
{
    /// <inheritdoc cref="HostedOperations.DeleteAggregatesAsync"/>
    /// <returns>The report as text.</returns>
    public Task<string?> DeleteAggregatesAsync(
        string[] streams, string? tenant, bool isDryRun, bool force, CancellationToken cancellationToken) =>
        ActAsync("delete-aggregates", new()
        {
            ["streams"] = new JsonArray([.. streams.Select(each => (JsonNode)each)]), ["tenant"] = tenant, ["dryRun"] = isDryRun,
            ["force"] = force,
        }, cancellationToken);

    /// <summary>How far an unfinished deletion of aggregates is; null if there is none.</summary>
    public Task<(int Partitions, int Done, string? Error)?> DeletionProgressAsync(CancellationToken cancellationToken) =>
        RemovalProgressAsync(DeletionPlan.Kind, cancellationToken);
}

internal sealed partial class HostedOperations
{
    /// <summary>Checks a deletion, and starts it unless this is a dry run. A request that is refused is not recorded.</summary>
    /// <param name="user">Who does it.</param>
    /// <param name="streams">The streams of the aggregates.</param>
    /// <param name="tenant">The tenant whose plain keys they have; null for stored names.</param>
    /// <param name="isDryRun">Whether to change nothing.</param>
    /// <param name="force">See <see cref="RemovalOptions.Force"/>.</param>
    /// <param name="cancellationToken">Stops waiting.</param>
    public async Task<DeletionReport> DeleteAggregatesAsync(
        string user, string[] streams, string? tenant, bool isDryRun, bool force, CancellationToken cancellationToken)
    {
        var client = await _book.ConnectedAsync(cancellationToken).ConfigureAwait(false);
        var deletions = new DeletionClient(client, tenant is null ? default : TenantScope.Named(tenant));
        var plan = deletions.Plan(streams.Select(name => new StreamId(name ?? "")), user, force);
        var report = await deletions.SurveyAsync(plan, cancellationToken).ConfigureAwait(false);
        if (isDryRun)
            return report;
        var actions = plan.Streams.Select(stream => new OperatorAction(user, "delete-aggregates") { Target = stream });
        await RecordAllAsync(actions, cancellationToken).ConfigureAwait(false);
        await deletions.PlaceAsync(plan, cancellationToken).ConfigureAwait(false);
        return report;
    }
}
