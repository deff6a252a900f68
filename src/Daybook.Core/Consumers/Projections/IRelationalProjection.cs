using System.Data.Common;
using System.Diagnostics.CodeAnalysis;

namespace Daybook.Projections;

/// <summary>
/// A projection that writes its own SQL tables through ADO.NET. Daybook saves the projection's progress in the same transaction, so each
/// event takes effect exactly once.
/// </summary>
/// <remarks>
/// Mark the class with <see cref="ProjectionAttribute"/>. Integrations such as the one for Entity Framework Core implement it.
/// </remarks>
public interface IRelationalProjection
{
    /// <summary>
    /// Validates the projection's configuration at startup, even in a process that will not run it. Default: does nothing.
    /// </summary>
    /// <param name="connection">A connection of the sink's driver. It is not open, and must stay closed.</param>
    /// <exception cref="DaybookException"><see cref="ErrorCode.InvalidArgument"/>: it can never run, so the start fails.</exception>
    [Experimental("DAYBOOK900")]
    void Check(DbConnection connection)
    {
    }

    /// <summary>Creates the projection's tables. Daybook calls it the first time that each version of the projection starts.</summary>
    /// <remarks>It runs in the transaction that records the version.</remarks>
    /// <param name="connection">The open connection, in a transaction that is not to be ended here.</param>
    /// <param name="cancellationToken">Cancels the operation.</param>
    ValueTask CreateAsync(DbConnection connection, CancellationToken cancellationToken = default);

    /// <summary>Applies a batch of events to the projection's tables.</summary>
    /// <remarks>
    /// It is called again with the same events after a conflict, a lost connection or a crash, with all earlier work rolled back, so it
    /// must have no effect outside the connection. When it throws, the events are applied one at a time, and rolled back, to find the one
    /// to park at.
    /// </remarks>
    /// <param name="connection">The open connection, in a transaction that is not to be ended here.</param>
    /// <param name="batch">Events of one partition not yet applied, in order; at least one.</param>
    /// <param name="cancellationToken">Cancels the operation; the batch is rolled back.</param>
    ValueTask ApplyAsync(DbConnection connection, ProjectionBatch batch, CancellationToken cancellationToken = default);
}

/// <summary>
/// A read model store in a relational database. It lets projections write their own tables inside the store's transaction.
/// </summary>
public interface IRelationalSink
{
    /// <summary>Creates the writer that Daybook uses to apply events to a relational projection's tables. It does no I/O.</summary>
    /// <exception cref="DaybookException"><see cref="ErrorCode.InvalidArgument"/>: the class has no valid
    /// <see cref="ProjectionAttribute"/>.</exception>
    IProjectionWriter Writer(IRelationalProjection projection);
}
