using Daybook.Core.Features;

namespace Daybook;

/// <summary>Extension methods that delete single aggregates for good, with their events.</summary>
/// <remarks>They work in every process of a book, and in a tenant's scope.</remarks>
public static class DeletionExtensions
{
    /// <summary>
    /// Performs a dry run of <c>DeleteAggregatesAsync</c>: reports what it would remove, and what would stay. It reads the whole book, and
    /// changes nothing.
    /// </summary>
    /// <param name="admin">The administration of the book.</param>
    /// <param name="streams">The streams of the aggregates.</param>
    /// <param name="cancellationToken">Stops waiting.</param>
    /// <exception cref="DaybookException"><see cref="ErrorCode.InvalidArgument"/>: a stream has no events or belongs to Daybook, there are
    /// too many, a consumer cannot handle their remaining events, or a read model cannot follow. Nothing has changed then.</exception>
    public static ValueTask<DeletionReport> PreviewAggregateDeletionAsync(
        this BookAdmin admin, IEnumerable<StreamId> streams, CancellationToken cancellationToken = default) =>
        admin.PreviewAggregateDeletionAsync(streams, new RemovalOptions(), cancellationToken);

    /// <inheritdoc cref="PreviewAggregateDeletionAsync(BookAdmin, IEnumerable{StreamId}, CancellationToken)" path="/*[not(self::param)]"/>
    /// <param name="admin">The administration of the book.</param>
    /// <param name="streams">The streams of the aggregates.</param>
    /// <param name="options">The options of the deletion.</param>
    /// <param name="cancellationToken">Stops waiting.</param>
    public static async ValueTask<DeletionReport> PreviewAggregateDeletionAsync(
        this BookAdmin admin, IEnumerable<StreamId> streams, RemovalOptions options, CancellationToken cancellationToken = default)
    {
        var (deletions, plan) = await PlanAsync(admin, streams, options, cancellationToken).ConfigureAwait(false);
        return await deletions.SurveyAsync(plan, cancellationToken).ConfigureAwait(false);
    }

    /// <summary>
    /// Deletes aggregates, and waits until their events, snapshots, outcomes and timers are gone from the book's stores. This cannot be
    /// undone, and their keys cannot be used again.
    /// </summary>
    /// <remarks>
    /// It first waits until reactions, outlets and named subscriptions have handled the aggregates' events. Each call reads all journals
    /// and restarts each partition once, so delete many aggregates together. Commands for them are rejected as <c>aggregate-deleted</c>,
    /// and consumers get an <see cref="AggregateDeleted"/>. The report names what stays, such as earlier backups.
    /// </remarks>
    /// <param name="admin">The administration of the book.</param>
    /// <param name="streams">The streams of the aggregates. Their names may take about 50 KB together.</param>
    /// <param name="cancellationToken">Stops waiting. A deletion that has started continues, even after a crash. Call this method again
    /// to wait for it.</param>
    /// <returns>The report of the dry run that precedes the deletion.</returns>
    /// <inheritdoc cref="PreviewAggregateDeletionAsync(BookAdmin, IEnumerable{StreamId}, CancellationToken)" path="/exception"/>
    public static ValueTask<DeletionReport> DeleteAggregatesAsync(
        this BookAdmin admin, IEnumerable<StreamId> streams, CancellationToken cancellationToken = default) =>
        admin.DeleteAggregatesAsync(streams, new RemovalOptions(), cancellationToken);

    /// <inheritdoc cref="DeleteAggregatesAsync(BookAdmin, IEnumerable{StreamId}, CancellationToken)" path="/*[not(self::param)]"/>
    /// <param name="admin">The administration of the book.</param>
    /// <param name="streams">The streams of the aggregates.</param>
    /// <param name="options">Whether to proceed past stopped consumers and unreachable read models.</param>
    /// <param name="cancellationToken">Stops waiting. A deletion that has started continues.</param>
    public static async ValueTask<DeletionReport> DeleteAggregatesAsync(
        this BookAdmin admin, IEnumerable<StreamId> streams, RemovalOptions options, CancellationToken cancellationToken = default)
    {
        var (deletions, plan) = await PlanAsync(admin, streams, options, cancellationToken).ConfigureAwait(false);
        var report = await deletions.SurveyAsync(plan, cancellationToken).ConfigureAwait(false);
        await deletions.PlaceAsync(plan, cancellationToken).ConfigureAwait(false);
        return await deletions.WaitAsync(plan, report, cancellationToken).ConfigureAwait(false);
    }

    private static async ValueTask<(DeletionClient Deletions, DeletionPlan Plan)> PlanAsync(
        BookAdmin admin, IEnumerable<StreamId> streams, RemovalOptions options, CancellationToken cancellationToken)
    {
        ArgumentNullException.ThrowIfNull(admin);
        ArgumentNullException.ThrowIfNull(streams);
        ArgumentNullException.ThrowIfNull(options);
        var (client, scope) = await RemovalCall.OfAsync(admin, cancellationToken).ConfigureAwait(false);
        var deletions = new DeletionClient(client, scope);
        return (deletions, deletions.Plan(streams, user: null, options.Force));
    }
}
