namespace Daybook.Projections;

/// <summary>The way in which a read model is computed again after a removal. Custom read model stores use <c>DocumentRefold</c>.</summary>
public abstract class Refold
{
    internal Refold()
    {
    }

    /// <summary>What replaces it for a read model that does not fit into memory; null to read the journals several times.</summary>
    internal Rebuild? IfLarge { get; init; }
}

/// <summary>Empties a projection's own tables and applies its events again, in one transaction. Readers see the old rows until it commits.
/// </summary>
internal abstract class Refill : Refold
{
    /// <summary>Why the tables cannot be emptied, as a clause; null if they can. It changes nothing.</summary>
    public abstract ValueTask<string?> FindObstacleAsync(CancellationToken cancellationToken);

    /// <param name="replay">Gets the progress while no batch can be applied, and passes its events to the function.</param>
    /// <param name="cancellationToken">Rolls it back.</param>
    /// <exception cref="DaybookException"><see cref="ErrorCode.InvalidArgument"/>: it writes to other tables. Nothing has changed.
    /// </exception>
    public abstract ValueTask RunAsync(
        Func<ReadModelProgress, Func<ProjectionBatch, ValueTask>, ValueTask> replay, CancellationToken cancellationToken);

    protected static string UnknownTables => "Daybook does not know its tables, because the projection did not create them";

    protected static string SharedTable(string table) => $"it shares the table {table} with another projection";

    protected static DaybookException OtherTables(IEnumerable<string> tables) => new(ErrorCode.InvalidArgument,
        $"It also writes to {string.Join(", ", tables)}, which it did not create, so events would be applied there twice.");
}

/// <summary>Fills another build of the read model, to which the sink then switches its readers.</summary>
internal abstract class Rebuild : Refold
{
    /// <summary>Orders a build unless one is being filled, and lets that skip the events that the current one has skipped.</summary>
    /// <returns>The number of the build that this call has ordered; null if there was one.</returns>
    public abstract ValueTask<int?> ContinueAsync(CancellationToken cancellationToken);
}
