namespace Daybook.Projections;

/// <summary>The way in which a read model is computed again after a removal. Custom read model stores use <c>DocumentRefold</c>.</summary>
public abstract class Refold
{
    internal Refold()
    {
    }

    /// <summary>What replaces an <see cref="IScanRefold"/> that one scan cannot complete; null to read the journals several times.
    /// </summary>
    internal Refold? Fallback { get; init; }

    /// <summary>Whether it may need a new build, which parks at expired events of any category.</summary>
    internal virtual bool NeedsAllEvents => false;

    /// <summary>Why it cannot run, as a clause; null if it can. It changes nothing.</summary>
    internal virtual ValueTask<string?> FindObstacleAsync(CancellationToken cancellationToken) => default;
}

/// <summary>A refold that computes its result next to the read model. So it can share a scan with others, and queries continue.</summary>
internal interface IScanRefold
{
    /// <summary>Whether the result will not cover the whole read model.</summary>
    bool HasMore { get; }

    /// <summary>Drops the result, and continues with the first or the next part of the read model.</summary>
    void Begin(bool isFirst, long mostBytes);

    /// <summary>Releases the result.</summary>
    void Drop();

    ValueTask FoldAsync(ProjectionBatch batch, CancellationToken cancellationToken);

    /// <summary>Holds the build's batches, and stores the result after <paramref name="finish"/> has folded the last events.</summary>
    ValueTask ReplaceAsync(Func<ReadModelProgress, ValueTask> finish, CancellationToken cancellationToken);
}

/// <summary>Empties a projection's own tables and applies its events again, in one transaction. Readers see the old rows until it commits.
/// </summary>
internal abstract class Refill : Refold
{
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
    internal override bool NeedsAllEvents => true;

    /// <summary>Orders a build unless one is being filled, and lets that skip the events that the current one has skipped.</summary>
    /// <returns>The number of the build that this call has ordered; null if there was one.</returns>
    public abstract ValueTask<int?> ContinueAsync(CancellationToken cancellationToken);
}
