using System.Data.Common;
using System.Reflection;
using Daybook.Projections;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Diagnostics;

namespace Daybook.EntityFrameworkCore;

/// <summary>
/// The base class for projections that write EF Core entities. The entities and the projection's progress are saved in one transaction, so
/// each event is applied exactly once. Mark your class with <see cref="ProjectionAttribute"/>, and register it with
/// <see cref="EntityFrameworkBuilderExtensions.AddEntityProjection"/>.
/// </summary>
/// <remarks>
/// A context is created for each batch and saved after each event, so the rows do not depend on batching. After a conflict or crash, a
/// batch may be rolled back and applied again. The code must therefore have no side effects outside the context, and must not begin a
/// transaction. An exception parks (stops) the projection at that event.
/// </remarks>
/// <typeparam name="TContext">The context with the entities.</typeparam>
/// <param name="options">
/// The application's options for the context. The connection and retry strategy are replaced, and change tracking is always on.
/// </param>
public abstract class EntityProjection<TContext>(DbContextOptions<TContext> options) : IRelationalProjection
    where TContext : DbContext
{
    /// <summary>How many events <see cref="LoadAsync"/> gets at most. Each save examines all tracked entities.</summary>
    private const int MaxLoaded = 64;

    /// <summary>Applies one event to the entities. Queries on the context see the changes of all earlier events.</summary>
    /// <param name="context">The context of the batch; saved after each event.</param>
    /// <param name="projected">The event.</param>
    /// <param name="cancellationToken">Cancels the batch; it is rolled back.</param>
    protected abstract ValueTask ApplyAsync(TContext context, ProjectedEvent projected, CancellationToken cancellationToken);

    /// <summary>
    /// Override this to preload the entities for several events with one query, instead of one <c>FindAsync</c> query per event. Entities
    /// then stay tracked between these events. The default implementation does nothing.
    /// </summary>
    /// <param name="context">The context of the batch.</param>
    /// <param name="events">The next events of the batch, in order.</param>
    /// <param name="cancellationToken">Cancels the batch; it is rolled back.</param>
    protected virtual ValueTask LoadAsync(TContext context, IReadOnlyList<ProjectedEvent> events, CancellationToken cancellationToken) =>
        ValueTask.CompletedTask;

    /// <summary>Creates the projection's empty tables when this version of the projection first starts.</summary>
    /// <remarks>
    /// It runs in the transaction that records the start. By default, it creates all tables of the context's model, and fails if one
    /// exists. If migrations create the tables, override it to delete the previous version's rows.
    /// </remarks>
    protected virtual async ValueTask CreateTablesAsync(TContext context, CancellationToken cancellationToken)
    {
        ArgumentNullException.ThrowIfNull(context);
        await using var create = context.Database.GetDbConnection().CreateCommand();
        create.CommandText = context.Database.GenerateCreateScript();
        await create.ExecuteNonQueryAsync(cancellationToken).ConfigureAwait(false);
    }

    /// <summary>
    /// Creates the projection's <c>DbContext</c>. Override it if the context has no public constructor that takes only its options.
    /// </summary>
    protected virtual TContext CreateContext(DbContextOptions<TContext> options) =>
        typeof(TContext).GetConstructor([typeof(DbContextOptions<TContext>)]) is { } constructor
        ? (TContext)constructor.Invoke(BindingFlags.DoNotWrapExceptions, null, [options], null)
        : throw new DaybookException(ErrorCode.InvalidArgument,
            $"{typeof(TContext).Name} has no public constructor that takes only DbContextOptions<{typeof(TContext).Name}>; override " +
            $"{nameof(CreateContext)} in {GetType().Name}.");

    void IRelationalProjection.Check(DbConnection connection)
    {
        try
        {
            using var context = Open(connection, new DirectWrites());
            _ = TenantEntities.Watch(context, GetType());
        }
        catch (InvalidOperationException e)
        {
            throw new DaybookException(ErrorCode.InvalidArgument,
                $"The projection {GetType().Name} cannot use {typeof(TContext).Name}: {e.Message}", e);
        }
    }

    async ValueTask IRelationalProjection.CreateAsync(DbConnection connection, CancellationToken cancellationToken)
    {
        await using var context = Open(connection, new DirectWrites());
        await CreateTablesAsync(context, cancellationToken).ConfigureAwait(false);
    }

    async ValueTask IRelationalProjection.ApplyAsync(DbConnection connection, ProjectionBatch batch, CancellationToken cancellationToken)
    {
        var direct = new DirectWrites();
        await using var context = Open(connection, direct);
        var tenants = TenantEntities.Watch(context, GetType());
        var step = OverridesLoad() ? MaxLoaded : 1;
        for (var next = 0; next < batch.Events.Count;)
        {
            ProjectedEvent[] events = [.. batch.Events.Skip(next).Take(step)];
            context.ChangeTracker.Clear();
            await LoadAsync(context, events, cancellationToken).ConfigureAwait(false);
            direct.HaveHappened = false;
            foreach (var projected in events.TakeWhile(_ => !direct.HaveHappened))
            {
                tenants?.Event = projected.Recorded;
                await ApplyAsync(context, projected, cancellationToken).ConfigureAwait(false);
                await context.SaveChangesAsync(cancellationToken).ConfigureAwait(false);
                next++;
            }
        }
    }

    private bool OverridesLoad()
    {
        var load = LoadAsync;
        return load.Method.DeclaringType != typeof(EntityProjection<TContext>);
    }

    /// <summary>Tracking is set on the context, because its constructor or <c>OnConfiguring</c> can override the options.</summary>
    private TContext Open(DbConnection connection, DirectWrites direct)
    {
        var context = CreateContext(options.EnlistedIn(connection, direct));
        if (context.ChangeTracker.QueryTrackingBehavior != QueryTrackingBehavior.TrackAll)
        {
            // Code written for untracked queries may pass a copy of what it read to Update, which conflicts with the tracked original.
            context.Dispose();
            context = CreateContext(options.EnlistedIn(connection, direct, new UpdatingIdentityResolutionInterceptor()));
        }
        if (context.Database.GetDbConnection() != connection)
        {
            context.Dispose();
            throw new DaybookException(ErrorCode.InvalidArgument,
                $"{typeof(TContext).Name} opens its own connection, so its changes would not be in the transaction of the checkpoint. " +
                $"Pass on the options that {nameof(CreateContext)} gets, and call a provider in OnConfiguring only if " +
                "optionsBuilder.IsConfigured is false.");
        }
        context.ChangeTracker.QueryTrackingBehavior = QueryTrackingBehavior.TrackAll;
        context.ChangeTracker.AutoDetectChangesEnabled = true;
        context.Database.AutoTransactionBehavior = AutoTransactionBehavior.Never; // the sink began the transaction and ends it
        return context;
    }
}
