using System.Diagnostics.CodeAnalysis;
using Daybook.Coordination;
using Daybook.Ledgers;
using Daybook.Projections;
using Daybook.Scheduling;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;

namespace Daybook;

/// <summary>
/// What the builder of a book offers to providers: where ledgers, coordination records and read models are kept. Providers hang their
/// <c>Use…</c> methods on it, so that they need not know the engine. Each choice replaces the one before;
/// nothing is opened before the book is.
/// </summary>
public partial interface IStorageBuilder
{
    /// <summary>The threads of the book. Providers take it when they open, since it may be chosen after them.</summary>
    Scheduler Scheduler => Scheduler.ThreadPool;

    /// <summary>Where the book logs; null while it is not being opened, or when it logs nowhere. Providers log there, too.</summary>
    ILoggerFactory? Logging => null;

    /// <summary>Defers a lookup in the container of the book's host, which is not built yet while the book is configured.</summary>
    /// <param name="find">Gets the service from the container.</param>
    /// <returns>Returns the service, always the same one. Call it while the book opens. It throws a <see cref="DaybookException"/> with
    /// <see cref="ErrorCode.InvalidArgument"/> if there is no container or the lookup fails.</returns>
    [Experimental("DAYBOOK900")]
    Func<TService> FromServices<TService>(Func<IServiceProvider, TService> find)
        where TService : class => throw OlderImplementation.Lacks(this);

    /// <summary>Chooses where ledgers are kept. The store is disposed with the book if it can be.</summary>
    void ChooseLedgers(Func<CancellationToken, ValueTask<ILedgerStore>> open);

    /// <summary>Chooses the coordinator. It is disposed with the book if it can be.</summary>
    void ChooseCoordinator(Func<CancellationToken, ValueTask<ICoordinator>> open);

    /// <summary>Chooses where read models are kept. The sink is disposed with the book if it can be.</summary>
    void ChooseProjectionSink(Func<CancellationToken, ValueTask<IProjectionSink>> open);

    /// <summary>Adds a projection that only one kind of sink knows. It runs beside those of the builder, driven in the same way.</summary>
    /// <typeparam name="TProjection">The class of the projection. The book makes it:
    /// the container where there is one supplies what its constructor needs.</typeparam>
    /// <param name="open">Given the book's sink and the projection, makes the projection's writer; throws a
    /// <see cref="DaybookException"/> that names what to choose when the sink is of another kind.</param>
    void AddProjectionWriter<[DynamicallyAccessedMembers(DynamicallyAccessedMemberTypes.PublicConstructors)] TProjection>(
        Func<IProjectionSink, TProjection, IProjectionWriter> open)
        where TProjection : class =>
        AddProjectionWriter((sink, services) => open(sink, services is null
            ? Activator.CreateInstance<TProjection>()
            : ActivatorUtilities.GetServiceOrCreateInstance<TProjection>(services)));
}
