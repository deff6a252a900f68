using Microsoft.AspNetCore.Http;

namespace Daybook.AspNetCore;

/// <summary>Extension methods for accessing the current tenant's data in custom endpoints.</summary>
public static class TenantHttpExtensions
{
    /// <summary>Returns a view of the book that is limited to the data of the request's tenant.</summary>
    /// <param name="context">A request to an endpoint of a group that separates tenants
    /// (<see cref="DaybookHttpOptions.SeparateTenants"/>).</param>
    /// <exception cref="HttpProblemException">403: the request has no valid tenant.</exception>
    /// <exception cref="InvalidOperationException">The endpoint is not in such a group.</exception>
    public static TenantBook GetTenantBook(this HttpContext context)
    {
        ArgumentNullException.ThrowIfNull(context);
        return ServedBook.OptionsOf(context) is { SeparatesTenants: true }
            ? (TenantBook)ServedBook.Of(context)
            : throw new InvalidOperationException(
                $"This endpoint has no tenant. Map it on the group that {nameof(DaybookEndpoints.MapDaybook)} returns, and call " +
                $"{nameof(DaybookHttpOptions.SeparateTenants)} in that group's options.");
    }
}
