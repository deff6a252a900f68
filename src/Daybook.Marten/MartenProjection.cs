using Daybook.Postgres;
using Daybook.Postgres.Raw;
using Daybook.Projections;
using Marten;
using Marten.Services;
using Npgsql;

namespace Daybook.Marten;

/// <summary>
/// The base class for a projection that writes Marten documents to PostgreSQL. Mark the derived class with
/// <see cref="ProjectionAttribute"/>.
/// </summary>
/// <remarks>
/// Documents, checkpoint and epoch are committed together, so each event is applied exactly once. The projection is rebuilt, verified and
/// dropped like any other. Read its documents through a separate store: see <see cref="MartenExtensions.ReadProjection"/>.
/// </remarks>
public abstract class MartenProjection : ISchemaProjection
{
    private readonly BuildStores _stores;

    /// <summary>Initializes the projection.</summary>
    protected MartenProjection() => _stores = new BuildStores(Configure);

    IReadOnlyCollection<Type> ISchemaProjection.Stored => DocumentTypes;

    /// <exception cref="DaybookException"><see cref="ErrorCode.InvalidArgument"/>: there is none.</exception>
    internal IReadOnlyCollection<Type> DocumentTypes => _stores.DocumentTypes is { Count: > 0 } types ? types : throw new DaybookException(
        ErrorCode.InvalidArgument,
        $"The projection {GetType().Name} configures no document type: name each in {nameof(Configure)}, as in " +
        "options.Schema.For<Customer>().");

    /// <summary>
    /// Registers every document type that the projection stores, with its indexes and other Marten settings:
    /// <c>options.Schema.For&lt;Customer&gt;().Index(c => c.City)</c>. Readers use the same configuration. Schema names and the connection
    /// are set by Daybook.
    /// </summary>
    protected internal abstract void Configure(StoreOptions options);

    /// <summary>Applies one event to the documents. Loads and queries see the changes of all earlier events.</summary>
    /// <remarks>
    /// An exception stops the projection at the event until you retry or skip it. The method must have no other side effects, and must
    /// derive document ids from the event.
    /// </remarks>
    /// <param name="operations">Marten's session, in the transaction of the checkpoint.</param>
    /// <param name="projected">The event.</param>
    /// <param name="cancellationToken">Cancels the operation; the transaction is rolled back.</param>
    protected abstract Task ApplyAsync(IDocumentOperations operations, ProjectedEvent projected, CancellationToken cancellationToken);

    /// <summary>
    /// Applies a batch of events from one partition, and saves the documents. By default each event is applied and saved separately.
    /// Override it to load and save the documents of many events together, which is faster.
    /// </summary>
    /// <param name="session">Marten's session, in the transaction of the checkpoint. Saving it does not commit.</param>
    /// <param name="events">The events, in order; at least one.</param>
    /// <param name="cancellationToken">Cancels the operation; the transaction is rolled back.</param>
    protected virtual async Task ApplyAsync(IDocumentSession session, IReadOnlyList<ProjectedEvent> events,
        CancellationToken cancellationToken)
    {
        ArgumentNullException.ThrowIfNull(session);
        ArgumentNullException.ThrowIfNull(events);
        foreach (var projected in events)
        {
            await ApplyAsync((IDocumentOperations)session, projected, cancellationToken).ConfigureAwait(false);
            await session.SaveChangesAsync(cancellationToken).ConfigureAwait(false);
        }
    }

    ValueTask ISchemaProjection.CreateAsync(NpgsqlConnection connection, ProjectionSchemas schemas, CancellationToken cancellationToken) =>
        _stores.CreateAsync(connection, schemas, cancellationToken);

    string ISchemaProjection.RowsOf(ProjectionSchemas schemas) => _stores.RowsOf(schemas);

    async ValueTask ISchemaProjection.ApplyAsync(
        NpgsqlTransaction transaction, ProjectionSchemas schemas, ProjectionBatch batch, CancellationToken cancellationToken)
    {
        await using var session = _stores.Of(schemas).LightweightSession(SessionOptions.ForTransaction(transaction));
        await ApplyAsync(session, batch.Events, cancellationToken).ConfigureAwait(false);
        await session.SaveChangesAsync(cancellationToken).ConfigureAwait(false);
    }
}
