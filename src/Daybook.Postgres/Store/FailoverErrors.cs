namespace Daybook.Postgres.Store;

/// <summary>Tells an operator why a book stops after a change of server, and how to continue.</summary>
internal static class FailoverErrors
{
    private const string Accept =
        "run 'daybook failover accept-loss --book ADDRESS', which gives the book a new id, and restart its processes";
    private const string Confirm = "If nothing was lost, run 'daybook failover no-loss --book ADDRESS'";

    /// <returns>Null if the book may continue.</returns>
    internal static DaybookException? Of(Verdict verdict, StoreServer server, ServerFacts facts) => verdict switch
    {
        Verdict.Lost => new(ErrorCode.StoreFailed,
            $"The {server} has lost acknowledged commits: a lagging replica was promoted, or a backup was restored. Return to the former " +
            $"primary if it is intact. To continue without the lost commands, {Accept}."),
        Verdict.MayHaveLost => new(ErrorCode.StoreFailed,
            $"The {server} may have lost acknowledged commits: {Change(facts)}. {Confirm}. Otherwise {Accept}."),
        Verdict.Unconfirmed => new(ErrorCode.Unavailable,
            $"The {server} failed over, and no running process has confirmed yet that the new primary was a synchronous standby. " +
            $"{Confirm}, or set {nameof(PostgresOptions)}.{nameof(PostgresOptions.SynchronousFailover)}. Otherwise {Accept}."),
        Verdict.FormerPrimary => new(ErrorCode.Unavailable,
            $"The {server} is a former primary: this process has already used a later timeline. Shut that server down."),
        Verdict.OtherBook => StoreErrors.OtherBook(server),
        _ => null,
    };

    private static string Change(ServerFacts facts) => facts.Lineage.System != facts.Recorded.System
        ? "the book was last written on another cluster, so it was restored from a dump or upgraded"
        : $"the book was last written on timeline {facts.Recorded.Timeline} and the server is on {facts.Lineage.Timeline}, so an " +
            "asynchronous replica was promoted or a backup was restored";
}
