using System.Diagnostics.CodeAnalysis;
using Daybook.Coordination;
using Daybook.Ledgers;
using Daybook.Projections;
using Daybook.Scheduling;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;

namespace Daybook;

/// <summary>
/// The part of a book's builder that storage providers extend with their <c>Use…</c> methods, without depending on the engine. It selects
/// the stores for ledgers, coordination records and read models. Each choice replaces the previous one, and nothing is opened until the
/// book is.
/// </summary>
public partial interface IStorageBuilder
{
    /// <summary>The book's scheduler. Providers should read it when they open, because it may be set after they are registered.</summary>
    Scheduler Scheduler => Scheduler.ThreadPool;

    /// <summary>
    /// The book's logger factory, which providers should also use. It is null unless the book is being opened and has logging.
    /// </summary>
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

    /// <summary>Adds a projection that requires a specific kind of sink. It runs like the book's other projections.</summary>
    /// <typeparam name="TProjection">
    /// The projection's class. The book creates it, with constructor arguments from the container if there is one.
    /// </typeparam>
    /// <param name="open">Given the book's sink and the projection, makes the projection's writer; throws a
    /// <see cref="DaybookException"/> that names what to choose when the sink is of another kind.</param>
    void AddProjectionWriter<[DynamicallyAccessedMembers(DynamicallyAccessedMemberTypes.PublicConstructors)] TProjection>(
        Func<IProjectionSink, TProjection, IProjectionWriter> open)
        where TProjection : class =>
        AddProjectionWriter((sink, services) => open(sink, services is null
            ? Activator.CreateInstance<TProjection>()
            : ActivatorUtilities.GetServiceOrCreateInstance<TProjection>(services)));
}
