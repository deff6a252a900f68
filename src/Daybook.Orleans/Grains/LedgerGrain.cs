using Daybook.Orleans.Grains;
using Daybook.Orleans.Partitions;
using Daybook.Projections;
using Microsoft.Extensions.DependencyInjection;
using Orleans.Core.Internal;
using Orleans.Placement;
using Orleans.Storage;

namespace Daybook.Orleans;

/// <summary>The base class for an Orleans grain whose state is an event-sourced Daybook aggregate.</summary>
/// <remarks>
/// <para>The grain's key is the aggregate's key as text (<see cref="LedgerGrain.KeyOf"/>). It needs silos whose book was added with
/// <see cref="SiloExtensions.OnSilos"/>, and runs on the silo that owns the aggregate's partition.</para>
/// <para>Each call begins with the current state: it includes everything that was acknowledged before the call, by any process. If a call
/// sends a command to the book, <see cref="RefreshAsync"/> brings the state up to date.</para>
/// <para>In a grain that interleaves calls, read <see cref="State"/> and raise events without an <c>await</c> in between.</para>
/// <para>A derived class must not implement <see cref="IIncomingGrainCallFilter"/>, because this class does.</para>
/// </remarks>
/// <typeparam name="TState">The state of the aggregate, as a handler takes it or <see cref="DaybookBuilder.AddAggregate{TState}"/>
/// registered it. Do not change it; raise events.</typeparam>
[AggregatePlacement]
[Immovable(ImmovableKind.Any)]
public abstract class LedgerGrain<TState> : Grain, IIncomingGrainCallFilter
    where TState : class
{
    private readonly SiloPartitions _silo;
    private readonly GrainAggregate<TState> _aggregate;
    private Stay? _stay; // since the first call

    /// <summary>Initializes the grain. Its state is read before <see cref="Grain.OnActivateAsync"/> is called.</summary>
    protected LedgerGrain()
    {
        _silo = ServiceProvider.GetRequiredService<SiloPartitions>();
        var book = CommandGateway.WithoutTenant(_silo.Book, IBookHost.Of(_silo.Book));
        _aggregate = new(book, CommandGateway.Of(_silo.Book).Catalog, _silo.Scheduler, this.GetPrimaryKeyString());
        GrainContext.ObservableLifecycle.Subscribe(nameof(LedgerGrain), GrainLifecycleStage.SetupState, RefreshAsync);
    }

    /// <summary>The current state of this grain's aggregate, built from its events. Null if it has no events yet.</summary>
    protected TState? State => _aggregate.Known.State;

    /// <summary>The aggregate's version: the number of events applied to the state.</summary>
    protected StreamVersion Version => _aggregate.Known.Version;

    /// <inheritdoc cref="RaiseAsync(IEnumerable{object}, CancellationToken)"/>
    protected Task RaiseAsync(object @event, CancellationToken cancellationToken = default) => RaiseAsync([@event], cancellationToken);

    /// <summary>
    /// Atomically stores events for this grain's aggregate and applies them to <see cref="State"/>. Throws if the aggregate has changed
    /// since its state was read.
    /// </summary>
    /// <remarks>The expected version is <see cref="Version"/>. The events are durable when the task completes.</remarks>
    /// <param name="events">Values of registered event types.</param>
    /// <param name="cancellationToken">Honoured until the events are handed to the partition; after that point it has no effect.</param>
    /// <exception cref="InconsistentStateException">
    /// Another writer has changed the aggregate since this call began. Nothing was written. The grain deactivates; its next activation has
    /// the current state.
    /// </exception>
    /// <exception cref="InDoubtException">It is not known whether the events were written, though they were sent repeatedly under one id.
    /// The grain deactivates; its next activation shows what became of them.</exception>
    /// <exception cref="DaybookException">Nothing was written. <see cref="ErrorCode.VersionMismatch"/>: another call of this grain has
    /// changed the state meanwhile; decide again. Others: see <see cref="IEventStore.AppendAsync"/>.</exception>
    protected async Task RaiseAsync(IEnumerable<object> events, CancellationToken cancellationToken = default)
    {
        try
        {
            await _aggregate.RaiseAsync(events, cancellationToken);
        }
        catch (Exception e) when (e is InconsistentStateException or InDoubtException)
        {
            DeactivateOnIdle();
            throw;
        }
    }

    /// <summary>
    /// Reloads the aggregate's state. Every grain call starts with a reload, so you need this only after sending a command to the book
    /// within the call.
    /// </summary>
    /// <param name="cancellationToken">Stops waiting; the state stays as it is.</param>
    protected Task RefreshAsync(CancellationToken cancellationToken = default) => _aggregate.RefreshAsync(cancellationToken);

    /// <summary>Reads the aggregate's state at an earlier version.</summary>
    /// <param name="at">The version; 0 to <see cref="Version"/>.</param>
    /// <param name="cancellationToken">Stops waiting.</param>
    protected Task<TState?> ReadStateAsync(StreamVersion at, CancellationToken cancellationToken = default) =>
        _aggregate.ReadStateAsync(at, cancellationToken);

    /// <summary>Reads the events of the aggregate.</summary>
    /// <param name="from">The first version to return. Null starts at the first event, or at the last when reading backwards.</param>
    /// <param name="direction">Forwards by default.</param>
    /// <param name="cancellationToken">Stops reading.</param>
    protected IAsyncEnumerable<ProjectedEvent> ReadAsync(
        StreamVersion? from = null, ReadDirection direction = ReadDirection.Forwards, CancellationToken cancellationToken = default) =>
        _aggregate.ReadAsync(from, direction, cancellationToken);

    /// <summary>Has each call begin with the present state, and the grain follow its partition to another silo.</summary>
    async Task IIncomingGrainCallFilter.Invoke(IIncomingGrainCallContext context)
    {
        if (context.Request.GetInterfaceType().IsAssignableTo(typeof(IGrainExtension)))
        {
            await context.Invoke();
            return;
        }
        _stay ??= new Stay(_silo.Time);
        await RefreshAsync(context.Request.GetCancellationToken());
        await context.Invoke();
        if (!_silo.Has(_aggregate.Known.Stream) && _stay.Value.MayEnd)
            await GrainContext.GetComponent<IGrainManagementExtension>()!.MigrateOnIdle();
    }
}

/// <summary>Provides <see cref="KeyOf"/>, which returns the Orleans grain key for a Daybook aggregate.</summary>
public static class LedgerGrain
{
    /// <summary>
    /// Returns the grain key for an aggregate key: <c>grains.GetGrain&lt;IAccountGrain&gt;(LedgerGrain.KeyOf(accountId))</c>. A string key
    /// is returned unchanged.
    /// </summary>
    /// <param name="key">The aggregate's key, as it appears in commands.</param>
    /// <exception cref="DaybookException">It cannot be the key of an aggregate (<see cref="ErrorCode.InvalidArgument"/>).</exception>
    public static string KeyOf(object key) => AggregateInfo.FormatKey(key);
}
