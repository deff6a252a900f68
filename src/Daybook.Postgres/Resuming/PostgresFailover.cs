namespace Daybook.Postgres.Store;

/// <summary>Lets an operator continue a book that has stopped because its database may have lost acknowledged commits.</summary>
public static class PostgresFailover
{
    /// <summary>
    /// Continues with what the server has. As after a restore, the book gets a new id, so that positions and external read models from
    /// before the loss are rejected instead of misread. Restart the book's processes afterwards.
    /// </summary>
    /// <returns>False if the book was not stopped; nothing is changed then.</returns>
    /// <exception cref="DaybookException">There is no book, or the server cannot be written to.</exception>
    public static Task<bool> AcceptLossAsync(PostgresOptions options, CancellationToken cancellationToken = default) =>
        ResumeAsync(options, (server, runner, facts) => new LossAcceptance(server, runner, facts).RunAsync(cancellationToken),
            cancellationToken);

    /// <summary>Declares that the server has every acknowledged commit, as after a planned switchover or an upgrade. Running processes
    /// continue by themselves.</summary>
    /// <returns>False if the book was not stopped; nothing is changed then.</returns>
    /// <exception cref="DaybookException">A process has found a commit missing, there is no book, or the server cannot be written
    /// to.</exception>
    public static Task<bool> ConfirmNoLossAsync(PostgresOptions options, CancellationToken cancellationToken = default) => ResumeAsync(
        options,
        (server, runner, facts) => facts.IsLost
            ? throw FailoverErrors.Of(Verdict.Lost, server, facts)!
            : runner.RunAsync(facts.Adopt(server.Schema), cancellationToken),
        cancellationToken);

    private static async Task<bool> ResumeAsync(
        PostgresOptions options, Func<StoreServer, StatementRunner, ServerFacts, Task> resume, CancellationToken cancellationToken)
    {
        ArgumentNullException.ThrowIfNull(options);
        await using var server = await StoreServer.CreateAsync(options with { MustExist = true }, cancellationToken).ConfigureAwait(false);
        await StoreMigrator.PrepareAsync(server, cancellationToken).ConfigureAwait(false);
        await using var runner = new StatementRunner(server);
        var facts = (await runner.RunAsync(ServerFacts.Query(server.Schema), cancellationToken).ConfigureAwait(false)).Rows[0];
        if (!facts.IsLost && !facts.HasMoved)
            return false;
        await resume(server, runner, facts).ConfigureAwait(false);
        return true;
    }
}
