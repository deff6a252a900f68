using System.Data.Common;
using System.Reflection;
using Daybook.Projections;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Diagnostics;

namespace Daybook.EntityFrameworkCore;

/// <summary>
/// A read model of entities. Its context works in the transaction that moves the checkpoint, so entities, checkpoint and epoch are
/// committed together or not at all: each event has its effect once, and an overtaken owner has none (invariants F2, F8). Carries
/// <see cref="ProjectionAttribute"/>; added by
/// <see cref="EntityFrameworkBuilderExtensions.AddEntityProjection"/>.
/// </summary>
/// <remarks>
/// The context is made for each batch and saved after each event, so the rows do not depend on how events are batched. A batch may be
/// applied again after a conflict or a crash, with all earlier work rolled back, so the code must have no effect outside the context, nor
/// begin a transaction. An event on which it throws parks the projection there.
/// </remarks>
/// <typeparam name="TContext">The context with the entities.</typeparam>
/// <param name="options">The options of the context, as the application reads with them. The connection and the retries are replaced,
/// and change tracking is always on.</param>
public abstract class EntityProjection<TContext>(DbContextOptions<TContext> options) : IRelationalProjection
    where TContext : DbContext
{
    /// <summary>How many events <see cref="LoadAsync"/> gets at most. Each save examines all tracked entities.</summary>
    private const int MaxLoaded = 64;

    /// <summary>Changes the entities for one event. What it finds or queries includes the changes of all earlier events.</summary>
    /// <param name="context">The context of the batch; saved after each event.</param>
    /// <param name="projected">The event.</param>
    /// <param name="cancellationToken">Cancels the batch; it is rolled back.</param>
    protected abstract ValueTask ApplyAsync(TContext context, ProjectedEvent projected, CancellationToken cancellationToken);

    /// <summary>Loads what the next events are about to change with one query, so that <c>FindAsync</c> needs none for each event. If you
    /// override it, entities stay tracked between these events instead of being read again. Default: does nothing.</summary>
    /// <param name="context">The context of the batch.</param>
    /// <param name="events">The next events of the batch, in order.</param>
    /// <param name="cancellationToken">Cancels the batch; it is rolled back.</param>
    protected virtual ValueTask LoadAsync(TContext context, IReadOnlyList<ProjectedEvent> events, CancellationToken cancellationToken) =>
        ValueTask.CompletedTask;

    /// <summary>
    /// Makes the tables of this version, empty, in the transaction that records its first start. Default: creates all tables of the
    /// context's model, and fails when one of them exists. Override it where migrations create the tables, to delete what an earlier
    /// version left in them.
    /// </summary>
    protected virtual async ValueTask CreateTablesAsync(TContext context, CancellationToken cancellationToken)
    {
        ArgumentNullException.ThrowIfNull(context);
        await using var create = context.Database.GetDbConnection().CreateCommand();
        create.CommandText = context.Database.GenerateCreateScript();
        await create.ExecuteNonQueryAsync(cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Makes the context. Default: calls its constructor that takes the options alone.</summary>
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
            Open(connection, new DirectWrites()).Dispose();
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
        var step = OverridesLoad() ? MaxLoaded : 1;
        for (var next = 0; next < batch.Events.Count;)
        {
            ProjectedEvent[] events = [.. batch.Events.Skip(next).Take(step)];
            context.ChangeTracker.Clear();
            await LoadAsync(context, events, cancellationToken).ConfigureAwait(false);
            direct.HaveHappened = false;
            foreach (var projected in events.TakeWhile(_ => !direct.HaveHappened))
            {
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
