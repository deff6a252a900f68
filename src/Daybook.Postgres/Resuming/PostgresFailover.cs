using Daybook.Coordination;
using Daybook.Postgres.Coordination;

namespace Daybook.Postgres.Store;

/// <summary>Lets an operator continue a book that has stopped because its database may have lost acknowledged commits.</summary>
public static class PostgresFailover
{
    /// <summary>
    /// Resumes a book that stopped after a database failover, accepting that recent commits may be lost. Restart the book's processes
    /// afterwards.
    /// </summary>
    /// <remarks>
    /// As after a restore, the book gets a new id, so that positions and external read models from before the loss are rejected instead of
    /// misread.
    /// </remarks>
    /// <returns>False if the book was not stopped; nothing is changed then.</returns>
    /// <exception cref="DaybookException">There is no book, or the server cannot be written to.</exception>
    public static Task<bool> AcceptLossAsync(PostgresOptions options, CancellationToken cancellationToken = default) =>
        ResumeAsync(options, onlyIfStopped: true, AcceptAsync, cancellationToken);

    /// <summary>
    /// Resumes a book that stopped because PostgreSQL might have lost committed events. Call it only if you know that none were lost.
    /// </summary>
    /// <remarks>Use it after a PostgreSQL upgrade, for example. Running processes continue by themselves.</remarks>
    /// <returns>False if the book was not stopped; nothing is changed then.</returns>
    /// <exception cref="DaybookException">A process has found a commit missing, there is no book, or the server cannot be written
    /// to.</exception>
    public static Task<bool> ConfirmNoLossAsync(PostgresOptions options, CancellationToken cancellationToken = default) =>
        ResumeAsync(options, onlyIfStopped: true, ConfirmAsync, cancellationToken);

    /// <summary>Does what <see cref="AcceptLossAsync"/> does, even if the book is not stopped.</summary>
    internal static Task StartNewHistoryAsync(PostgresOptions options, CancellationToken cancellationToken) =>
        ResumeAsync(options, onlyIfStopped: false,
            static (server, check, facts, token) => new LossAcceptance(server, check, facts).RunAsync(token), cancellationToken);

    private static Task AcceptAsync(StoreServer server, ServerCheck check, ServerFacts facts, CancellationToken cancellationToken) =>
        new LossAcceptance(server, check, facts) { KeepsCertificate = !IsCopy(facts) }.RunAsync(cancellationToken);

    private static bool IsCopy(ServerFacts facts) => facts.Change is ServerChange.Tables or ServerChange.Cluster;

    /// <summary>Records that a copy of the database replaces its original.</summary>
    internal static async Task AdoptCopyAsync(PostgresOptions options, CancellationToken cancellationToken)
    {
        var unguarded = options with { MustExist = true, SkipsServerChecks = true };
        await using var coordinator = await PostgresCoordinator.OpenAsync(unguarded, cancellationToken).ConfigureAwait(false);
        await BookSeparation.AdoptAsync(coordinator, cancellationToken).ConfigureAwait(false);
    }

    /// <summary>The operator has said that copied tables replace the original, so the book does not ask that again.</summary>
    private static async Task ConfirmAsync(StoreServer server, ServerCheck check, ServerFacts facts, CancellationToken cancellationToken)
    {
        if (facts.IsLost)
            throw FailoverErrors.Lost(server);
        if (IsCopy(facts))
            await AdoptCopyAsync(server.Options, cancellationToken).ConfigureAwait(false);
        await check.AdoptAsync(facts, cancellationToken).ConfigureAwait(false);
    }

    private static async Task<bool> ResumeAsync(
        PostgresOptions options, bool onlyIfStopped, Func<StoreServer, ServerCheck, ServerFacts, CancellationToken, Task> resume,
        CancellationToken cancellationToken)
    {
        ArgumentNullException.ThrowIfNull(options);
        await using var server = await StoreServer.CreateAsync(options with { MustExist = true }, cancellationToken).ConfigureAwait(false);
        await StoreMigrator.PrepareAsync(server, cancellationToken).ConfigureAwait(false);
        await using var check = new ServerCheck(server);
        var facts = await check.ReadFactsAsync(cancellationToken).ConfigureAwait(false) ?? throw FailoverErrors.BeingRestored(server);
        if (onlyIfStopped && !await IsStoppedAsync(check, facts, cancellationToken).ConfigureAwait(false))
            return false;
        await resume(server, check, facts, cancellationToken).ConfigureAwait(false);
        return true;
    }

    private static async Task<bool> IsStoppedAsync(ServerCheck check, ServerFacts facts, CancellationToken cancellationToken) =>
        facts.IsLost
        || FailoverRules.Judge(facts, await check.TestifyAsync(facts, [], cancellationToken).ConfigureAwait(false)) != Verdict.Same;
}
