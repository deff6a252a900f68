using Daybook.Core.Features;
using Daybook.Core.Model;

namespace Daybook;

/// <summary>Extension methods for multi-tenancy, which keeps the data of several customers (tenants) separate in one book.</summary>
public static class TenantExtensions
{
    /// <summary>
    /// Declares that the application has tenants. A call that reads or writes data then fails unless it is in a tenant's scope, or inside
    /// <see cref="LeaveTenant"/>. A gateway that separates tenants declares this for its process.
    /// </summary>
    /// <remarks>
    /// Projections that write their own tables need <see cref="Projections.ProjectionAttribute.TenantColumn"/> or
    /// <see cref="Projections.ProjectionAttribute.SharedByTenants"/>. Nothing is stored, so call it in every process of the book.
    /// </remarks>
    public static DaybookBuilder SeparateTenants(this DaybookBuilder builder)
    {
        ArgumentNullException.ThrowIfNull(builder);
        builder.Ambient.IsRequired = true;
        return builder;
    }

    /// <summary>
    /// Returns a view of the book that reads and writes only the given tenant's data. The call is cheap, and you do not need to create the
    /// tenant first.
    /// </summary>
    /// <param name="book">The opened or injected book, or a wrapper that forwards its calls and <see cref="IDaybook.Streams"/>.</param>
    /// <param name="tenant">1 to 64 ASCII letters, digits, <c>-</c>, <c>_</c> or <c>.</c>; case-sensitive.</param>
    /// <exception cref="DaybookException"><see cref="ErrorCode.InvalidArgument"/>: the name is invalid, <see cref="AllowReservedKeys"/> has
    /// taken its prefix, or the book is already limited to another tenant.</exception>
    /// <example>
    /// <code>
    /// var account = await book.ForTenant("north").ReadAsync&lt;Account&gt;("alice");
    /// </code>
    /// </example>
    public static TenantBook ForTenant(this IDaybook book, string tenant)
    {
        ArgumentNullException.ThrowIfNull(book);
        ArgumentNullException.ThrowIfNull(tenant);
        if (book is TenantBook own)
            return own.Tenant == tenant ? own : throw TenantBook.OfOtherTenant();
        var host = ITenantHost.Behind(book) ?? throw CannotSeparate(book);
        return new TenantBook(book, host, host.Reserved.Checked(TenantScope.Named(tenant)));
    }

    /// <summary>Limits the calling code to one tenant's data until the returned object is disposed.</summary>
    /// <remarks>
    /// The scope covers the calling method and everything that it calls or starts. The book and all its services then work as those of
    /// <see cref="ForTenant"/> do. Use it in jobs and subscription loops; requests to a group that separates tenants, commands and
    /// reactions enter their scope themselves. The scope does not reach the caller of an async method. Work that outlives it fails when it
    /// uses the book.
    /// </remarks>
    /// <inheritdoc cref="ForTenant"/>
    /// <example>
    /// <code>
    /// using var scope = book.EnterTenant("north");
    /// var account = await book.ReadAsync&lt;Account&gt;("alice");
    /// </code>
    /// </example>
    public static IDisposable EnterTenant(this IDaybook book, string tenant)
    {
        var own = book.ForTenant(tenant);
        return own.Host.Ambient.Enter(own.Scope);
    }

    /// <summary>
    /// Runs the calling code without a tenant until the returned object is disposed. This also covers everything that the code calls or
    /// starts.
    /// </summary>
    /// <remarks>Commands then reach the aggregates that belong to no tenant, and readers see all tenants.</remarks>
    /// <param name="book">The opened or injected book.</param>
    /// <exception cref="DaybookException"><see cref="ErrorCode.InvalidArgument"/>: the book is a <see cref="TenantBook"/>.</exception>
    public static IDisposable LeaveTenant(this IDaybook book)
    {
        ArgumentNullException.ThrowIfNull(book);
        var host = book is TenantBook ? throw TenantBook.AffectsAll() : ITenantHost.Behind(book) ?? throw CannotSeparate(book);
        return host.Ambient.Enter(default(TenantScope));
    }

    /// <summary>Returns the tenant that the calling code is running as, or null if there is none.</summary>
    /// <remarks>Put it into the keys of your own caches and the queries of your own tables.</remarks>
    /// <param name="book">The opened or injected book.</param>
    /// <exception cref="DaybookException"><see cref="ErrorCode.InvalidArgument"/>: the caller has outlived its scope, or is in a scope and
    /// the book is not one of Daybook's.</exception>
    public static string? GetCurrentTenant(this IDaybook book)
    {
        ArgumentNullException.ThrowIfNull(book);
        return book is TenantBook own ? own.Tenant
            : ITenantHost.Behind(book) is { } host ? host.Ambient.Scope.Tenant
            : AmbientTenant.Innermost.IsNone ? null : throw CannotSeparate(book);
    }

    /// <summary>
    /// Allows your own aggregate keys to start with the given <c>@tenant:</c> prefix, which Daybook normally reserves for multi-tenancy.
    /// Use it if you stored such keys with Daybook 0.1.0.
    /// </summary>
    /// <remarks>
    /// It also applies to tags, unique values, data subjects and document keys. A tenant whose stored keys could have the prefix can then
    /// not be used; other tenants stay separate. Nothing is stored, so call it in every process of the book, once for each prefix.
    /// </remarks>
    /// <param name="builder">The book.</param>
    /// <param name="prefix">Starts with <c>@tenant:</c>, and is case-sensitive. <c>@tenant:acme/</c> rules out the tenant <c>acme</c>, and
    /// <c>@tenant:</c> all tenants. Do not cover a tenant that has data: ordinary keys would reach it.</param>
    /// <exception cref="DaybookException"><see cref="ErrorCode.InvalidArgument"/>: the prefix is not a reserved one.</exception>
    public static DaybookBuilder AllowReservedKeys(this DaybookBuilder builder, string prefix)
    {
        ArgumentNullException.ThrowIfNull(builder);
        ArgumentNullException.ThrowIfNull(prefix);
        return builder.Register(model => model.Reserved = model.Reserved.Allowing(prefix));
    }

    /// <summary>
    /// Converts the id that a tenant's command was sent with to the id that appears in its events' metadata. The two differ so that
    /// tenants' command ids cannot collide.
    /// </summary>
    /// <remarks>
    /// The result is derived from the original id and the tenant's name, and matches <see cref="EventMetadata.CommandId"/>.
    /// </remarks>
    /// <param name="id">The id that the command was sent with.</param>
    /// <param name="tenant">The tenant's name.</param>
    /// <exception cref="DaybookException"><see cref="ErrorCode.InvalidArgument"/>: the name is invalid.</exception>
    public static CommandId InScopeOf(this CommandId id, string tenant) => TenantScope.Named(tenant).Qualify(id);

    private static DaybookException CannotSeparate(IDaybook book) => new(ErrorCode.InvalidArgument,
        $"'{book.GetType().Name}' cannot separate tenants. Use the book that Daybook opened or injected, or a wrapper whose " +
        $"{nameof(IDaybook.Streams)} returns that book's event store.");
}
