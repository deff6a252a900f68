using System.Text.Json.Nodes;
using Daybook.Core.Features;
using Daybook.Core.Model;

namespace Daybook.Core.Operations;

internal abstract partial class BookOperations
{
    /// <inheritdoc cref="HostedOperations.RedactAsync"/>
    /// <returns>The report as text; null if the fields already have the new values.</returns>
    public Task<string?> RedactAsync(RedactionRequest request, string? tenant, bool isDryRun, CancellationToken cancellationToken) =>
        ActAsync("redact", new()
        {
            ["stream"] = request.Stream.Value, ["versions"] = new JsonArray([.. request.Versions.Select(each => (JsonNode)each)]),
            ["fields"] = new JsonArray(
                [.. request.Fields.Select(each => new JsonObject { ["path"] = each.Path, ["replacement"] = each.Replacement })]),
            ["reason"] = request.Reason, ["tenant"] = tenant, ["dryRun"] = isDryRun, ["includeDoubtful"] = request.IncludeDoubtful,
            ["excludeDoubtful"] = request.ExcludeDoubtful, ["force"] = request.Force,
        }, cancellationToken);

    /// <summary>How far an unfinished redaction is; null if there is none.</summary>
    public Task<(int Partitions, int Done, string? Error)?> RedactionProgressAsync(CancellationToken cancellationToken) =>
        RemovalProgressAsync(RedactionPlan.Kind, cancellationToken);
}

internal sealed partial class HostedOperations
{
    /// <summary>Checks a redaction, and starts it unless this is a dry run. A request that is refused is not recorded.</summary>
    /// <param name="request">The redaction, with its user.</param>
    /// <param name="tenant">The tenant whose plain key the stream has; null for a stored name.</param>
    /// <param name="isDryRun">Whether to change nothing.</param>
    /// <param name="cancellationToken">Stops waiting.</param>
    public async Task<RedactionReport> RedactAsync(
        RedactionRequest request, string? tenant, bool isDryRun, CancellationToken cancellationToken)
    {
        var redactions = (await _book.ConnectedAsync(cancellationToken).ConfigureAwait(false)).Redactions;
        request = tenant is null ? request : request with { Stream = TenantScope.Named(tenant).Qualify(request.Stream) };
        if (isDryRun)
            return await redactions.PreviewAsync(request, cancellationToken).ConfigureAwait(false);
        return await redactions.StartAsync(request, () => RecordAsync(ActionOf(request), cancellationToken), cancellationToken)
            .ConfigureAwait(false);
    }

    /// <summary>A tenant's deletion replaces each text that begins with one of its streams. The reason must go with it.</summary>
    private static OperatorAction ActionOf(RedactionRequest request) => new(request.User!, "redact")
    {
        Target = request.Stream.Value,
        Versions = request.Versions,
        Reason = TenantScope.Of(request.Stream).IsNone ? request.Reason : $"{request.Stream}: {request.Reason}",
    };
}
