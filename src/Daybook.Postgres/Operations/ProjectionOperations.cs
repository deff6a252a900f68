using Daybook.Postgres.Schema;
using Npgsql;

namespace Daybook.Postgres.Operations;

/// <summary>
/// Operations on projections in PostgreSQL from outside the nodes. Everything goes through the database; the nodes that run the projections
/// carry out an order within about a second. The <c>daybook projections</c> commands are made of them.
/// </summary>
/// <param name="options">The connection string and the schema; the other options are ignored. Nothing is created or migrated.</param>
/// <param name="output">Receives what they report, as lines for people.</param>
/// <param name="time">The clock; the system's by default.</param>
/// <remarks>Each throws a <see cref="DaybookException"/> that names what to do: the database cannot be reached, no projection has that
/// name, or the operation is not possible now. Cancelling ends the waiting; an order already placed is still carried out.</remarks>
public sealed class ProjectionOperations(PostgresProjectionOptions options, TextWriter output, TimeProvider? time = null)
{
    /// <summary>Reports what runs, its progress, what is parked and why.</summary>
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

    /// <summary>Fills a new build beside the one shown, and shows it once it has caught up.</summary>
    /// <param name="projection">The projection.</param>
    /// <param name="version">Its version; null for the shown one.</param>
    /// <param name="manual">Leaves it to <see cref="SwitchAsync"/> to show it.</param>
    /// <param name="waits">Reports the progress until it is shown, or could be.</param>
    /// <param name="cancellationToken">Ends the waiting; the build goes on.</param>
    public Task RebuildAsync(
        string projection, int? version = null, bool manual = false, bool waits = true, CancellationToken cancellationToken = default) =>
        RunAsync(projection, context => Rebuilding.RunAsync(context, projection, version, manual, waits, cancellationToken));

    /// <summary>Shows a build that has caught up.</summary>
    /// <param name="projection">The projection.</param>
    /// <param name="version">The version of the build; null for the shown one.</param>
    /// <param name="build">Its number; null for the newest one that is being filled.</param>
    /// <param name="behind">Shows it also if it has not caught up: readers then go back in time.</param>
    /// <param name="cancellationToken">Ends the waiting.</param>
    public Task SwitchAsync(string projection, int? version = null, int? build = null, bool behind = false,
        CancellationToken cancellationToken = default) =>
        RunAsync(projection, context => Switching.SwitchAsync(context, projection, version, build, behind, cancellationToken));

    /// <summary>Shows the build that was shown before.</summary>
    /// <param name="projection">The projection.</param>
    /// <param name="behind">As for <see cref="SwitchAsync"/>.</param>
    /// <param name="cancellationToken">Ends the waiting.</param>
    public Task BackAsync(string projection, bool behind = false, CancellationToken cancellationToken = default) =>
        RunAsync(projection, context => Switching.BackAsync(context, projection, behind, cancellationToken));

    /// <summary>Drops a build, or a whole version, that is not shown.</summary>
    /// <param name="projection">The projection.</param>
    /// <param name="version">The version; null for the shown one.</param>
    /// <param name="build">The build; null for all of the version. One of the two is given.</param>
    /// <param name="cancellationToken">Ends the waiting.</param>
    public Task DropAsync(string projection, int? version = null, int? build = null, CancellationToken cancellationToken = default) =>
        RunAsync(projection, context => Dropping.RunAsync(context, projection, version, build, cancellationToken));

    /// <summary>Folds the journal again, compares the rows, and reports the first one that differs.</summary>
    /// <param name="projection">The projection.</param>
    /// <param name="version">The version of the build; null for the shown one.</param>
    /// <param name="build">Its number; null for the one that readers of the version see.</param>
    /// <param name="sample">How many per cent of the keys, 1 to 100.</param>
    /// <param name="cancellationToken">Ends it.</param>
    /// <returns>Whether the rows are what the events make.</returns>
    public async Task<bool> VerifyAsync(
        string projection, int? version = null, int? build = null, int sample = 100, CancellationToken cancellationToken = default)
    {
        var isSound = false;
        await RunAsync(projection, async context =>
            isSound = await Verification.RunAsync(context, projection, version, build, sample, cancellationToken).ConfigureAwait(false))
            .ConfigureAwait(false);
        return isSound;
    }

    /// <summary>Skips the event that a projection is parked at or a reaction is retrying, and goes on.</summary>
    /// <param name="projection">The projection.</param>
    /// <param name="position">The event, as the status shows it.</param>
    /// <param name="build">One build; null for all that are parked there.</param>
    /// <param name="cancellationToken">Ends the waiting.</param>
    public Task SkipAsync(string projection, Position position, int? build = null, CancellationToken cancellationToken = default) =>
        RunAsync(projection, context => Unparking.SkipAsync(context, projection, position, build, cancellationToken));

    /// <summary>Retries the event that a projection is parked at.</summary>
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
        catch (Exception failed) when (failed is NpgsqlException or TimeoutException)
        {
            throw database.Meaning(failed);
        }
    }
}
