using Daybook.Core.Features;
using Daybook.Core.Model;

namespace Daybook;

/// <summary>
/// Extension methods that list, suspend, resume and delete a book's tenants. They throw if the calling code is limited to one tenant.
/// </summary>
/// <remarks>Any process of the book can call them.</remarks>
public static class TenantAdminExtensions
{
    /// <summary>Lists the book's tenants and their status, ordered by name. Suspended and deleted tenants are included.</summary>
    /// <remarks>An active tenant is listed if it has events, recent command outcomes or subscriptions.</remarks>
    /// <param name="admin">The administration of the book.</param>
    /// <param name="cancellationToken">Stops waiting.</param>
    public static ValueTask<IReadOnlyList<TenantStatus>> ListTenantsAsync(
        this BookAdmin admin, CancellationToken cancellationToken = default) => admin.OrderAsync(TenantOrder.Look, null, cancellationToken);

    /// <summary>Returns a tenant's state, and the progress of its suspension or deletion.</summary>
    /// <param name="admin">The administration of the book.</param>
    /// <param name="tenant">The tenant's name.</param>
    /// <param name="cancellationToken">Stops waiting.</param>
    /// <exception cref="DaybookException"><see cref="ErrorCode.InvalidArgument"/>: the book has no such tenant.</exception>
    public static async ValueTask<TenantStatus> GetTenantAsync(
        this BookAdmin admin, string tenant, CancellationToken cancellationToken = default) =>
        (await admin.OrderAsync(TenantOrder.Look, Checked(tenant), cancellationToken).ConfigureAwait(false))[0];

    /// <summary>Makes a tenant read-only in all processes.</summary>
    /// <remarks>
    /// Its commands fail with <see cref="ErrorCode.TenantSuspended"/>, and its timers wait. Returns when reactions, outlets and running
    /// subscriptions have handled all its events.
    /// </remarks>
    /// <param name="admin">The administration of the book.</param>
    /// <param name="tenant">The tenant's name.</param>
    /// <param name="cancellationToken">Stops waiting. The book continues the suspension.</param>
    /// <exception cref="DaybookException"><see cref="ErrorCode.InvalidArgument"/>: the book has no such tenant, or its upgrade is not
    /// finalized. <see cref="ErrorCode.TenantDeleted"/>. <see cref="ErrorCode.Unavailable"/>: a step is stuck, and the book keeps
    /// trying.</exception>
    public static ValueTask SuspendTenantAsync(this BookAdmin admin, string tenant, CancellationToken cancellationToken = default) =>
        admin.CarryOutAsync(TenantOrder.Suspend, Checked(tenant), null, cancellationToken);

    /// <summary>Lets a suspended tenant accept commands again. Its overdue timers fire. An active tenant is left unchanged.</summary>
    /// <param name="admin">The administration of the book.</param>
    /// <param name="tenant">The tenant's name.</param>
    /// <param name="cancellationToken">Stops waiting. The tenant may be resumed anyway.</param>
    /// <exception cref="DaybookException"><see cref="ErrorCode.InvalidArgument"/>: the book has no such tenant.
    /// <see cref="ErrorCode.TenantDeleted"/>.</exception>
    public static ValueTask ResumeTenantAsync(this BookAdmin admin, string tenant, CancellationToken cancellationToken = default) =>
        admin.CarryOutAsync(TenantOrder.Resume, Checked(tenant), null, cancellationToken);

    /// <summary>Deletes all of a tenant's data from the book. This cannot be undone, and the tenant's name cannot be reused.</summary>
    /// <remarks>
    /// It first suspends the tenant until reactions, outlets and named subscriptions have handled its events. After that, the deletion
    /// continues after a crash or a change of owner. Calling it again joins a deletion in progress, and repeats a finished one.
    /// </remarks>
    /// <param name="admin">The administration of the book.</param>
    /// <param name="tenant">The tenant's name.</param>
    /// <param name="progress">Receives the status as it changes.</param>
    /// <param name="cancellationToken">Stops waiting. The book continues the deletion.</param>
    /// <exception cref="DaybookException"><see cref="ErrorCode.InvalidArgument"/>: the book has no such tenant, a consumer cannot handle
    /// its remaining events, or a read model cannot follow. <see cref="ErrorCode.Unavailable"/>: a step is stuck, and the book keeps
    /// trying.</exception>
    public static async ValueTask DeleteTenantAsync(
        this BookAdmin admin, string tenant, IProgress<TenantStatus>? progress = null, CancellationToken cancellationToken = default) =>
        await admin.DeleteTenantAsync(tenant, new RemovalOptions(), progress, cancellationToken).ConfigureAwait(false);

    /// <inheritdoc cref="DeleteTenantAsync(BookAdmin, string, IProgress{TenantStatus}?, CancellationToken)"
    ///     path="/*[not(self::param or self::returns)]"/>
    /// <param name="admin">The administration of the book.</param>
    /// <param name="tenant">The tenant's name.</param>
    /// <param name="options">Whether to proceed past stopped consumers and unreachable read models.</param>
    /// <param name="progress">Receives the status as it changes.</param>
    /// <param name="cancellationToken">Stops waiting. The book continues the deletion.</param>
    /// <returns>The work that was dropped, and the copies that stay.</returns>
    public static async ValueTask<TenantDeletionReport> DeleteTenantAsync(
        this BookAdmin admin, string tenant, RemovalOptions options, IProgress<TenantStatus>? progress = null,
        CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(options);
        var state = (await admin.GetTenantAsync(tenant, cancellationToken).ConfigureAwait(false)).State;
        var (client, _) = await RemovalCall.OfAsync(admin, cancellationToken).ConfigureAwait(false);
        var check = new TenantDeletionCheck(admin, client, tenant, options.Force);
        var findings = await check.RunAsync(state, cancellationToken).ConfigureAwait(false);
        await admin.CarryOutAsync(options.Force ? TenantOrder.ForceDelete : TenantOrder.Delete, tenant, progress, cancellationToken)
            .ConfigureAwait(false);
        await client.Removals.CheckAgainAsync(check.Order, findings, cancellationToken).ConfigureAwait(false);
        return TenantDeletionReport.Of(findings);
    }

    /// <summary>Gives an order, and does not wait until it is carried out.</summary>
    internal static async ValueTask<IReadOnlyList<TenantStatus>> OrderAsync(
        this BookAdmin admin, TenantOrder order, string? tenant, CancellationToken cancellationToken)
    {
        ArgumentNullException.ThrowIfNull(admin);
        TenantBook.RequireWhole(admin.Book);
        var host = ITenantHost.Behind(admin.Book) ?? throw new DaybookException(ErrorCode.InvalidArgument,
            $"'{admin.Book.GetType().Name}' cannot manage tenants. Use the book that Daybook opened or injected.");
        host.Ambient.RequireNone();
        var partitions = await host.PartitionsAsync(cancellationToken).ConfigureAwait(false);
        return await partitions.QueryAsync(new TenantOrderQuery(order, tenant), cancellationToken).ConfigureAwait(false);
    }

    private static string Checked(string tenant) => TenantScope.Named(tenant ?? throw new ArgumentNullException(nameof(tenant))).Tenant!;

    private static async ValueTask CarryOutAsync(
        this BookAdmin admin, TenantOrder order, string tenant, IProgress<TenantStatus>? progress, CancellationToken cancellationToken)
    {
        for (var next = order; ; next = TenantOrder.Wait)
        {
            var status = (await admin.OrderAsync(next, tenant, cancellationToken).ConfigureAwait(false))[0];
            progress?.Report(status);
            if (status.Error is { } error)
                throw new DaybookException(ErrorCode.Unavailable,
                    $"Tenant '{tenant}' is stuck at the step '{status.Step}'. The book continues once the cause is fixed: {error}");
            if (status.Step is null)
                return;
        }
    }
}
