using Daybook.Core.Model;

namespace Daybook;

/// <summary>Separates the tenants of one book.</summary>
public static class TenantExtensions
{
    /// <summary>Returns the book as one tenant sees it. This is cheap, and a tenant needs no setup.</summary>
    /// <param name="book">The opened or injected book.</param>
    /// <param name="tenant">1 to 64 ASCII letters, digits, <c>-</c>, <c>_</c> or <c>.</c>; case-sensitive.</param>
    /// <exception cref="DaybookException"><see cref="ErrorCode.InvalidArgument"/>: the name is invalid, or the book is already limited to
    /// another tenant.</exception>
    public static TenantBook ForTenant(this IDaybook book, string tenant)
    {
        ArgumentNullException.ThrowIfNull(book);
        ArgumentNullException.ThrowIfNull(tenant);
        if (book is TenantBook own)
            return own.Tenant == tenant ? own : throw TenantBook.OfOtherTenant();
        var host = IBookHost.Of(book) ?? throw new DaybookException(ErrorCode.InvalidArgument,
            $"'{book.GetType().Name}' cannot separate tenants. Call {nameof(ForTenant)} on the book that Daybook opened or injected.");
        return new TenantBook(book, host, TenantScope.Named(tenant));
    }

    /// <summary>Returns the id under which a tenant's command is recorded, as in <see cref="EventMetadata.CommandId"/>.</summary>
    /// <param name="id">The id that the command was sent with.</param>
    /// <param name="tenant">The tenant's name.</param>
    /// <exception cref="DaybookException"><see cref="ErrorCode.InvalidArgument"/>: the name is invalid.</exception>
    public static CommandId InScopeOf(this CommandId id, string tenant) => TenantScope.Named(tenant).Qualify(id);
}
