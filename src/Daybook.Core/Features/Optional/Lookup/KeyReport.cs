using Daybook.Core.Model;
using Daybook.Core.Operations;

namespace Daybook.Core.Features;

/// <summary>The commands that were sent with an HTTP idempotency key.</summary>
/// <param name="Commands">Their stored ids. There are several only if gateways that treat tenants differently got the same key.</param>
internal sealed record KeyReport(IReadOnlyList<Guid> Commands)
{
    public static Query<KeyReport> OfKey { get; } =
        Query.OfAnyBook("api/keys?key&[user]&[tenant]", OutcomeJson.Default.KeyReport, FindAsync);

    private static async Task<KeyReport> FindAsync(IBookSource book, QueryArguments arguments, CancellationToken cancellationToken)
    {
        var key = arguments.Required<string>("key") is ['"', .. var quoted, '"'] ? quoted : arguments.Required<string>("key");
        if (key.Length == 0)
            throw new DaybookException(ErrorCode.InvalidArgument, "The key is empty. Enter the Idempotency-Key of the request.");
        var (tenant, found) = (arguments.NonEmpty("tenant"), new List<Guid>());
        List<CommandId> candidates = [.. CandidatesOf(key, arguments.NonEmpty("user"), tenant).Distinct()];
        foreach (var id in candidates)
        {
            var outcome = await OutcomeReport.FindAsync(book, id, cancellationToken).ConfigureAwait(false);
            // An id that was derived from the tenant is that tenant's, even if the gateway records none.
            var isOfTenant = tenant is null || id != candidates[0] || outcome.Time is null || outcome.Tenant == tenant;
            if (outcome.Outcome != "unknown" && isOfTenant)
                found.Add(id.Value);
        }
        return new KeyReport(found);
    }

    /// <summary>The ids without the tenant, with the tenant as a header, and in the tenant's scope.</summary>
    private static IEnumerable<CommandId> CandidatesOf(string key, string? user, string? tenant)
    {
        var sent = HttpKeys.IdOf(key, user, tenant: null);
        yield return sent;
        yield return HttpKeys.IdOf(key, user, tenant);
        if (tenant is not null && TenantScope.IsName(tenant))
            yield return sent.InScopeOf(tenant);
    }
}
