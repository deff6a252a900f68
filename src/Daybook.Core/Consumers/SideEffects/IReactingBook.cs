using Daybook.Core.Model;
using Daybook.Projections;

namespace Daybook.Reactions;

/// <summary>A book as the side effects that it runs itself see it.</summary>
internal interface IReactingBook : IDaybook
{
    /// <summary>What runs beside them.</summary>
    IProjections Projections { get; }

    /// <summary>Takes the events that reactions give up on.</summary>
    LocalDeadLetters DeadLetters { get; }

    /// <summary>The scope in which the calling code uses the book.</summary>
    AmbientTenant Ambient { get; }

    /// <summary>The tenants that are suspended or deleted.</summary>
    ClosedTenants Tenants { get; }

    /// <summary>What each partition gets of the budget at this moment.</summary>
    PartitionShares PartitionShares { get; }

    MemoryAccount MemoryAccount { get; }

    /// <summary>Whether work that is about to send a command may have a span. A new trace counts toward the book's limit.</summary>
    bool MayTrace();

    /// <summary>The book as the reactions to a tenant's events see it.</summary>
    IDaybook In(TenantScope scope);

    /// <inheritdoc cref="ReactionContext.Settle"/>
    ValueTask<Outcome?> SettleAsync(RefusedStep step, TenantScope scope, CancellationToken cancellationToken);

    /// <summary>The stream that <see cref="RecordAsync"/> writes to in a partition.</summary>
    StreamId OwnStreamIn(PartitionId partition);

    /// <summary>Records an event in a partition, in a stream that belongs to no aggregate. It names the tenant that it is about.</summary>
    /// <param name="partition">The partition.</param>
    /// <param name="event">A value of a registered event type.</param>
    /// <param name="id">Recorded once for an id.</param>
    /// <param name="cancellationToken">Honoured until it is handed to the partition.</param>
    /// <exception cref="DaybookException">Nothing was written; as for <see cref="IEventStore.AppendAsync"/>.</exception>
    ValueTask<Outcome> RecordAsync(PartitionId partition, object @event, CommandId id, CancellationToken cancellationToken);
}
