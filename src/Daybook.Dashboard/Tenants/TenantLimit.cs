using Daybook.AspNetCore;
using Daybook.Core.Operations;
using Microsoft.AspNetCore.Http;

namespace Daybook.Dashboard.Tenants;

/// <summary>The tenant that a request is limited to. The page names its chosen tenant in every request.</summary>
internal sealed class TenantLimit
{
    public const string Header = "Daybook-Tenant";

    private TenantLimit(string name) => Name = name;

    public string Name { get; }

    /// <returns>Null for a request about the whole book.</returns>
    /// <exception cref="DaybookException"><see cref="ErrorCode.InvalidArgument"/>: the header cannot name a tenant.</exception>
    public static TenantLimit? Of(HttpRequest request) =>
        request.Headers[Header].ToString() is { Length: > 0 } name ? new TenantLimit(TenantNames.Checked(name)) : null;

    /// <summary>The tenant in a stored name; null for none.</summary>
    public static string? TenantOf(string? stream) => string.IsNullOrEmpty(stream) ? null : TenantNames.In(new StreamId(stream));

    /// <summary>Refuses a limited request to an endpoint without <see cref="TenantAware"/>.</summary>
    public static ValueTask<object?> FilterAsync(EndpointFilterInvocationContext invocation, EndpointFilterDelegate next) =>
        Of(invocation.HttpContext.Request) is { } limit && invocation.HttpContext.GetEndpoint()?.Metadata.GetMetadata<TenantAware>() is null
            ? throw limit.RefusalOfAll()
            : next(invocation);

    public void RequireStream(string? stream) => RequireOwner($"'{stream}'", TenantOf(stream));

    /// <param name="subject">What is checked, as the start of a sentence.</param>
    /// <param name="owner">Its tenant; null for none.</param>
    public void RequireOwner(string subject, string? owner)
    {
        if (owner != Name)
            throw Refusal($"{subject} belongs to {(owner is null ? "no tenant" : $"tenant {owner}")}");
    }

    /// <param name="tenant">The tenant that the request names; null for all.</param>
    public void RequireTenant(string? tenant)
    {
        if (tenant != Name)
            throw tenant is null ? RefusalOfAll() : Refusal($"This request is for tenant {tenant}");
    }

    public HttpProblemException RefusalOfAll() => Refusal("This concerns all tenants");

    public HttpProblemException Refusal(string cause) => new(StatusCodes.Status403Forbidden, "Outside the chosen tenant",
        $"{cause}, but the dashboard is limited to tenant {Name}. Change or clear the tenant at the top of the page.");
}

/// <summary>Marks an endpoint that keeps to the <see cref="TenantLimit"/>, or only reports on the book as a whole.</summary>
internal sealed class TenantAware
{
    public static TenantAware Mark { get; } = new();
}
