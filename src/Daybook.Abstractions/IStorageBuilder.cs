using System.Diagnostics.CodeAnalysis;
using Daybook.Coordination;
using Daybook.Ledgers;
using Daybook.Projections;
using Daybook.Scheduling;
using Microsoft.Extensions.Logging;

namespace Daybook;

/// <summary>The builder interface on which storage providers define their <c>Use…</c> extension methods.</summary>
/// <remarks>
/// It lets providers extend a book's builder without depending on the engine. It selects the stores for ledgers, coordination records and
/// read models. Each choice replaces the previous one, and nothing is opened until the book is.
/// </remarks>
public interface IStorageBuilder
{
    /// <summary>The scheduler that runs the book's background work; by default, the thread pool.</summary>
    /// <remarks>Storage providers should read it when they open, because it may be set after they are registered.</remarks>
    Scheduler Scheduler => Scheduler.ThreadPool;

    /// <summary>
    /// The logger factory for storage providers to use. Read it while the book is opening: it is null at other times, or if logging is not
    /// configured.
    /// </summary>
    ILoggerFactory? Logging => null;

    /// <summary>
    /// Lets a storage provider use a service from dependency injection. Keep the returned function, and call it when the store opens.
    /// </summary>
    /// <remarks>The container is not built yet while the book is being configured.</remarks>
    /// <param name="find">Gets the service from the container.</param>
    /// <returns>Returns the service, always the same one. Call it while the book opens. It throws a <see cref="DaybookException"/> with
    /// <see cref="ErrorCode.InvalidArgument"/> if there is no container or the lookup fails.</returns>
    [Experimental("DAYBOOK900")]
    Func<TService> FromServices<TService>(Func<IServiceProvider, TService> find)
        where TService : class;

    /// <summary>Sets the store for the book's ledgers, the append-only logs that hold its events.</summary>
    /// <remarks>A disposable store is disposed with the book.</remarks>
    void ChooseLedgers(Func<CancellationToken, ValueTask<ILedgerStore>> open);

    /// <summary>
    /// Sets the store, such as ZooKeeper, that tracks which process owns each partition and holds the book's shared metadata.
    /// </summary>
    /// <remarks>A disposable coordinator is disposed with the book.</remarks>
    void ChooseCoordinator(Func<CancellationToken, ValueTask<ICoordinator>> open);

    /// <summary>Sets the store that holds the book's read models, such as a PostgreSQL or SQLite database.</summary>
    /// <remarks>A disposable sink is disposed with the book.</remarks>
    void ChooseProjectionSink(Func<CancellationToken, ValueTask<IProjectionSink>> open);

    /// <summary>
    /// Registers a projection that is written for one kind of database, such as PostgreSQL. The callback creates the object that writes its
    /// changes to that database.
    /// </summary>
    /// <remarks>It runs like the book's other projections.</remarks>
    /// <typeparam name="TProjection">
    /// The projection's class. The book creates it, with constructor arguments from the container if there is one.
    /// </typeparam>
    /// <param name="open">Given the book's sink and the projection, makes the projection's writer; throws a
    /// <see cref="DaybookException"/> that names what to choose when the sink is of another kind.</param>
    void AddProjectionWriter<[DynamicallyAccessedMembers(DynamicallyAccessedMemberTypes.PublicConstructors)] TProjection>(
        Func<IProjectionSink, TProjection, IProjectionWriter> open)
        where TProjection : class;
}
