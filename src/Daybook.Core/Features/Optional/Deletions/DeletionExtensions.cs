using Daybook.Core.Features;

namespace Daybook;

/// <summary>Extension methods that delete single aggregates for good, with their events.</summary>
/// <remarks>They work in every process of a book, and in a tenant's scope.</remarks>
public static class DeletionExtensions
{
    /// <summary>
    /// Performs a dry run of <see cref="DeleteAggregatesAsync"/>: reports what it would remove, and what would stay. It reads the whole
    /// book, and changes nothing.
    /// </summary>
    /// <param name="admin">The administration of the book.</param>
    /// <param name="streams">The streams of the aggregates.</param>
    /// <param name="cancellationToken">Stops waiting.</param>
    /// <exception cref="DaybookException"><see cref="ErrorCode.InvalidArgument"/>: a stream has no events or belongs to Daybook, there are
    /// too many.</exception>
    public static async ValueTask<DeletionReport> PreviewAggregateDeletionAsync(
        this BookAdmin admin, IEnumerable<StreamId> streams, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(admin);
        ArgumentNullException.ThrowIfNull(streams);
        var (client, scope) = await RemovalCall.OfAsync(admin, cancellationToken).ConfigureAwait(false);
        var deletions = new DeletionClient(client, scope);
        return await deletions.SurveyAsync(deletions.Plan(streams, user: null), cancellationToken).ConfigureAwait(false);
    }

    /// <summary>
    /// Deletes aggregates, and waits until their events, snapshots, outcomes and timers are gone from the book's stores. This cannot be
    /// undone, and their keys cannot be used again.
    /// </summary>
    /// <remarks>
    /// Each call reads all journals and restarts each partition once, so delete many aggregates together. Commands for them are rejected
    /// as <c>aggregate-deleted</c>, and consumers get an <see cref="AggregateDeleted"/>. Earlier backups, read models and the copies of
    /// tagged events keep their data; see docs/operate/deletion.md.
    /// </remarks>
    /// <param name="admin">The administration of the book.</param>
    /// <param name="streams">The streams of the aggregates. Their names may take about 50 KB together.</param>
    /// <param name="cancellationToken">Stops waiting. A deletion that has started continues, even after a crash. Call this method again
    /// to wait for it.</param>
    /// <returns>The report of the dry run that precedes the deletion.</returns>
    /// <exception cref="DaybookException">As for <see cref="PreviewAggregateDeletionAsync"/>. Nothing has changed then.</exception>
    public static async ValueTask<DeletionReport> DeleteAggregatesAsync(
        this BookAdmin admin, IEnumerable<StreamId> streams, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(admin);
        ArgumentNullException.ThrowIfNull(streams);
        var (client, scope) = await RemovalCall.OfAsync(admin, cancellationToken).ConfigureAwait(false);
        var deletions = new DeletionClient(client, scope);
        var plan = deletions.Plan(streams, user: null);
        var report = await deletions.SurveyAsync(plan, cancellationToken).ConfigureAwait(false);
        var order = await deletions.PlaceAsync(plan, cancellationToken).ConfigureAwait(false);
        await client.Removals.WaitAsync(order, cancellationToken).ConfigureAwait(false);
        return report;
    }
}
