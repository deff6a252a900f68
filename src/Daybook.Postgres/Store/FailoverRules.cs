namespace Daybook.Postgres.Store;

/// <summary>Whether a book may continue on a server.</summary>
internal enum Verdict
{
    /// <summary>It is the server that the book was last written on.</summary>
    Same,

    /// <summary>A synchronous standby was promoted.</summary>
    FailedOver,

    /// <summary>The former primary had synchronous standbys, but this process cannot tell whether one of them was promoted.</summary>
    Unconfirmed,

    /// <summary>An asynchronous standby was promoted, or a backup or dump was restored. Commits may be missing.</summary>
    MayHaveLost,

    /// <summary>An acknowledged commit is missing.</summary>
    Lost,

    /// <summary>This process has already seen a later timeline.</summary>
    FormerPrimary,

    /// <summary>The schema holds another history than the one that this process opened.</summary>
    OtherBook,
}

/// <summary>What a process knows from the server that it used last.</summary>
/// <param name="History">The history that it opened.</param>
/// <param name="Lineage">The server.</param>
/// <param name="Position">The WAL position before the commit record of its latest acknowledged write; 0 for none.</param>
internal readonly record struct Witness(Guid History, Lineage Lineage, long Position);

/// <summary>Decides what a change of server means. A promoted lagging replica is consistent, so its data does not show the loss.</summary>
internal static class FailoverRules
{
    /// <param name="server">The server as it is.</param>
    /// <param name="witness">Null for a process that has just started.</param>
    /// <param name="isDeclaredSynchronous"><see cref="PostgresOptions.SynchronousFailover"/>.</param>
    internal static Verdict Judge(ServerFacts server, Witness? witness, bool isDeclaredSynchronous)
    {
        var isSameCluster = server.Lineage.System == witness?.Lineage.System;
        if (isSameCluster && server.Lineage.Timeline < witness?.Lineage.Timeline)
            return Verdict.FormerPrimary;
        if (witness is not null && witness.Value.History != server.History)
            return Verdict.OtherBook;
        var hasLastWrite = isSameCluster && witness is { Position: > 0 } seen ? Has(server, seen) : null;
        if (server.IsLost || hasLastWrite == false)
            return Verdict.Lost;
        if (!server.HasMoved)
            return Verdict.Same;
        if (server.Lineage.System != server.Recorded.System)
            return Verdict.MayHaveLost;
        if (isDeclaredSynchronous || (server.WasSynchronous && hasLastWrite == true && witness?.Lineage == server.Recorded))
            return Verdict.FailedOver;
        return server.WasSynchronous ? Verdict.Unconfirmed : Verdict.MayHaveLost;
    }

    /// <summary>Whether the server has the witness's latest write; null if that cannot be told.</summary>
    private static bool? Has(ServerFacts server, Witness witness)
    {
        var timeline = witness.Lineage.Timeline;
        var end = timeline == server.Lineage.Timeline ? server.Written
            : timeline == server.Recorded.Timeline ? server.Replayed
            : timeline == server.PreviousTimeline ? server.ForkedAt
            : null;
        if (end is not null)
            return end > witness.Position;
        return timeline > server.Recorded.Timeline ? false : null; // the server never received that timeline's first write
    }
}
