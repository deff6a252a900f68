using Daybook.Postgres.Schema;
using Npgsql;

namespace Daybook.Postgres.Operations;

/// <summary>
/// Inspects, rebuilds and repairs projections in PostgreSQL from a separate process, as the <c>daybook projections</c> commands do.
/// </summary>
/// <param name="options">The connection string and the schema; the other options are ignored. Nothing is created or migrated.</param>
/// <param name="output">Receives human-readable reports.</param>
/// <param name="time">The clock; the system's by default.</param>
/// <remarks>
/// <para>Requests go through the database, and the nodes that run the projections act on them within about a second.</para>
/// <para>Each throws a <see cref="DaybookException"/> that names what to do: the database cannot be reached, no projection has that name,
/// or the operation is not possible now. Cancelling ends the waiting; an order already placed is still carried out.</para>
/// </remarks>
public sealed class ProjectionOperations(PostgresProjectionOptions options, TextWriter output, TimeProvider? time = null)
{
    /// <summary>
    /// Writes the state and progress of projections to the output, including which have stopped at a failed event and why.
    /// </summary>
    /// <param name="projection">One projection; null for all, and for all reactions.</param>
    /// <param name="cancellationToken">Ends the waiting.</param>
    public Task StatusAsync(string? projection = null, CancellationToken cancellationToken = default) =>
        RunAsync(projection ?? "", context => StatusReport.WriteAsync(context, projection, cancellationToken));

    /// <summary>What runs, for programs: each build of each projection, and each reaction, on each partition.</summary>
    /// <param name="projection">One of them; null for all.</param>
    /// <param name="cancellationToken">Ends the waiting.</param>
    internal async Task<IReadOnlyList<KnownRun>> RunsAsync(string? projection, CancellationToken cancellationToken)
    {
        IReadOnlyList<KnownRun> runs = [];
        await RunAsync(projection ?? "", async context =>
            runs = await KnownRun.ReadAsync(context, projection, cancellationToken).ConfigureAwait(false)).ConfigureAwait(false);
        return runs;
    }

    /// <summary>
    /// Recomputes a projection's read model from the events, into a new copy. By default, queries switch to that copy once it has caught
    /// up.
    /// </summary>
    /// <param name="projection">The projection.</param>
    /// <param name="version">The version, or null for the current one.</param>
    /// <param name="manual">Whether to leave the switch to <see cref="SwitchAsync"/>.</param>
    /// <param name="waits">Whether to wait and report progress until the build is current, or ready for the switch.</param>
    /// <param name="cancellationToken">Stops waiting. The rebuild continues.</param>
    public Task RebuildAsync(
        string projection, int? version = null, bool manual = false, bool waits = true, CancellationToken cancellationToken = default) =>
        RunAsync(projection, context => Rebuilding.RunAsync(context, projection, version, manual, waits, cancellationToken));

    /// <summary>
    /// Switches queries to another copy of a projection's read model, such as one that <c>RebuildAsync</c> made. By default, the copy must
    /// have caught up with the events.
    /// </summary>
    /// <remarks>Each copy is called a build, and has a number.</remarks>
    /// <param name="projection">The projection.</param>
    /// <param name="version">The build's version, or null for the current one.</param>
    /// <param name="build">Its number; null for the newest one that is being filled.</param>
    /// <param name="behind">Whether to switch even if the build has not caught up. Readers then see older data.</param>
    /// <param name="cancellationToken">Ends the waiting.</param>
    public Task SwitchAsync(string projection, int? version = null, int? build = null, bool behind = false,
        CancellationToken cancellationToken = default) =>
        RunAsync(projection, context => Switching.SwitchAsync(context, projection, version, build, behind, cancellationToken));

    /// <summary>
    /// Switches queries back to the copy of a projection's read model that they used before, for example to undo a rebuild.
    /// </summary>
    /// <param name="projection">The projection.</param>
    /// <param name="behind">As for <see cref="SwitchAsync"/>.</param>
    /// <param name="cancellationToken">Ends the waiting.</param>
    public Task BackAsync(string projection, bool behind = false, CancellationToken cancellationToken = default) =>
        RunAsync(projection, context => Switching.BackAsync(context, projection, behind, cancellationToken));

    /// <summary>
    /// Deletes a copy of a projection's read model that queries do not use, such as the old one after a rebuild. It can also delete all
    /// copies of an unused version of the projection.
    /// </summary>
    /// <remarks>Each copy is called a build, and has a number.</remarks>
    /// <param name="projection">The projection.</param>
    /// <param name="version">The version, or null for the current one.</param>
    /// <param name="build">The build, or null for the whole version. A version or a build is required.</param>
    /// <param name="cancellationToken">Ends the waiting.</param>
    public Task DropAsync(string projection, int? version = null, int? build = null, CancellationToken cancellationToken = default) =>
        RunAsync(projection, context => Dropping.RunAsync(context, projection, version, build, cancellationToken));

    /// <summary>Checks a projection by recomputing its rows from the events, and reports the first stored row that differs.</summary>
    /// <param name="projection">The projection.</param>
    /// <param name="version">The build's version, or null for the current one.</param>
    /// <param name="build">Its number; null for the one that readers of the version see.</param>
    /// <param name="sample">The percentage of keys to check, from 1 to 100.</param>
    /// <param name="cancellationToken">Cancels the operation.</param>
    /// <returns>Whether the stored rows match those computed from the events.</returns>
    public async Task<bool> VerifyAsync(
        string projection, int? version = null, int? build = null, int sample = 100, CancellationToken cancellationToken = default)
    {
        var isSound = false;
        await RunAsync(projection, async context =>
            isSound = await Verification.RunAsync(context, projection, version, build, sample, cancellationToken).ConfigureAwait(false))
            .ConfigureAwait(false);
        return isSound;
    }

    /// <summary>Skips the failed event that is blocking a projection or reaction, so that it continues with the next event.</summary>
    /// <param name="projection">The projection.</param>
    /// <param name="position">The event, as the status shows it.</param>
    /// <param name="build">One build; null for all that are parked there.</param>
    /// <param name="cancellationToken">Ends the waiting.</param>
    public Task SkipAsync(string projection, Position position, int? build = null, CancellationToken cancellationToken = default) =>
        RunAsync(projection, context => Unparking.SkipAsync(context, projection, position, build, cancellationToken));

    /// <summary>Retries the failed event that is blocking a projection.</summary>
    /// <param name="projection">The projection.</param>
    /// <param name="partition">One partition; null for all where it is parked.</param>
    /// <param name="build">One build; null for all that are parked.</param>
    /// <param name="cancellationToken">Ends the waiting.</param>
    public Task RetryAsync(string projection, PartitionId? partition = null, int? build = null,
        CancellationToken cancellationToken = default) =>
        RunAsync(projection, context => Unparking.RetryAsync(context, projection, partition, build, cancellationToken));

    private async Task RunAsync(string projection, Func<OperationContext, Task> operation)
    {
        ArgumentNullException.ThrowIfNull(projection);
        options.Validate();
        if (StorableText.Problem(projection) is not null)
            throw new DaybookException(ErrorCode.InvalidArgument,
                $"'{StorableText.Cleaned(projection)}' contains characters that PostgreSQL cannot store.");
        await using var database = new PostgresDatabase(options);
        try
        {
            await operation(new OperationContext(database, output, time ?? TimeProvider.System)).ConfigureAwait(false);
        }
        catch (Exception failed) when (failed is NpgsqlException or TimeoutException || LibraryErrors.IsNpgsqlOutOfSync(failed))
        {
            throw database.Meaning(failed);
        }
    }
}
