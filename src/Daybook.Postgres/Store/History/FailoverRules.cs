namespace Daybook.Postgres.Store;

/// <summary>Whether a book may continue on a server.</summary>
internal enum Verdict
{
    /// <summary>Nothing suggests that the server lacks commits.</summary>
    Same,

    /// <summary>The server has changed, and is known to have all acknowledged commits.</summary>
    Confirmed,

    /// <summary>The server has changed, and the processes that could rule out a loss have not done so yet.</summary>
    Unconfirmed,

    /// <summary>The server has changed, and no process can rule out a loss.</summary>
    MayHaveLost,

    /// <summary>An acknowledged commit is missing.</summary>
    Lost,

    /// <summary>This process has already used a later timeline.</summary>
    FormerPrimary,

    /// <summary>The schema holds another history than the one that this process opened.</summary>
    OtherBook,
}

/// <summary>What the processes of a book know about a server that has changed.</summary>
/// <param name="Sessions">The sessions in the server's data.</param>
internal sealed record Evidence(IReadOnlyList<Testimony> Sessions)
{
    /// <summary>Whether this process has used the book before the change.</summary>
    internal bool WasRunning { get; init; }

    /// <summary>Whether this process has found acknowledged writes of its own. Those of a follower do not count.</summary>
    internal bool HasWritten { get; init; }

    /// <summary>Whether there are entries among them, so that it has owned partitions.</summary>
    internal bool HasAppended { get; init; }

    /// <inheritdoc cref="PostgresOptions.SynchronousFailover"/>
    internal bool IsDeclaredSynchronous { get; init; }

    /// <summary>The sessions whose confirmation is missing. A waiting process may have taken over on the former server, unless every
    /// owner knows that it kept its leases.</summary>
    internal IEnumerable<Testimony> Awaited
    {
        get
        {
            var owners = Sessions.Where(session => session.IsOwner).ToList();
            return owners.Count > 0 && owners.TrueForAll(owner => owner.IsUncontested)
                ? []
                : Sessions.Where(session => !session.HasConfirmed);
        }
    }
}

/// <summary>
/// Decides what a change of server means. A lagging standby or a backup is consistent, so its data does not show a loss. Any process can
/// find a write missing, but only the owners of the partitions can confirm that none is.
/// </summary>
internal static class FailoverRules
{
    /// <summary>The verdicts that need no look at the book's content.</summary>
    /// <param name="server">The server as it is.</param>
    /// <param name="last">The server that this process used last; null if it has just started.</param>
    internal static Verdict? Identify(ServerFacts server, ServerFacts? last) =>
        server.Lineage.System == last?.Lineage.System && server.Lineage.Timeline < last?.Lineage.Timeline ? Verdict.FormerPrimary
        : last is not null && last.History != server.History ? Verdict.OtherBook
        : server.IsLost ? Verdict.Lost
        : null;

    /// <summary>The verdict on a server that has all writes of this process.</summary>
    internal static Verdict Judge(ServerFacts server, Evidence evidence) => server.Change switch
    {
        ServerChange.None => Verdict.Same,
        ServerChange.Cluster => Verdict.MayHaveLost,
        ServerChange.Timeline => evidence.IsDeclaredSynchronous ? Verdict.Confirmed : OnNewTimeline(server, evidence),
        ServerChange.Started when evidence.IsDeclaredSynchronous => Verdict.Same,

        // Most starts are restarts. A book whose processes all ended before one must open without an operator.
        ServerChange.Started when !evidence.WasRunning && !evidence.Sessions.Any(session => session.HasConfirmed) => Verdict.Same,
        _ => ByOwners(evidence),
    };

    /// <summary>A book without an owner in this data was released in order, but may have had an owner later.</summary>
    private static Verdict OnNewTimeline(ServerFacts server, Evidence evidence)
    {
        var isOwned = evidence.Sessions.Any(session => session.IsOwner);
        var canConfirm = isOwned || evidence.HasAppended || (server.WasSynchronous && evidence.HasWritten);
        return canConfirm && !evidence.Awaited.Any() ? Verdict.Confirmed
            : canConfirm || server.WasSynchronous ? Verdict.Unconfirmed
            : Verdict.MayHaveLost;
    }

    private static Verdict ByOwners(Evidence evidence) => !evidence.Sessions.Any(session => session.IsOwner) ? Verdict.Same
        : evidence.Awaited.Any() ? Verdict.Unconfirmed
        : Verdict.Confirmed;
}
