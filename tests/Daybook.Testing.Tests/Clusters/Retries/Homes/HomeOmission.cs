namespace Daybook.Testing.Tests.Clusters;

/// <summary>A rule of docs/design/command-ids.md that a <see cref="HomeCluster"/> leaves out. The engine has no code for it.</summary>
public enum HomeOmission
{
    None,

    /// <summary>The home responds before the claim is durable.</summary>
    Durability,

    /// <summary>The home names only the first of the earlier claimants.</summary>
    LaterClaimants,

    /// <summary>The home names only the last of the earlier claimants.</summary>
    EarlierClaimants,

    /// <summary>An earlier claimant is asked for its record, but keeps its clearance.</summary>
    Revocation,

    /// <summary>Any owner may respond for an earlier claimant.</summary>
    Epoch,

    /// <summary>A partition that has claimed an id does not claim it again.</summary>
    Renewal,

    /// <summary>A clearance stays valid for ever.</summary>
    Lifetime,

    /// <summary>Claims are remembered only for the retention.</summary>
    Margin,

    /// <summary>A process begins the period without asking the other owners.</summary>
    Agreement,

    /// <summary>The survey ends as soon as the period begins.</summary>
    Waiting,

    /// <summary>The ids of older reactions are not surveyed after the retention.</summary>
    OlderReactions,

    /// <summary>An owner that does not claim leaves the period as it is.</summary>
    Ending,

    /// <summary>A process keeps what it knows of the period after a survey.</summary>
    Doubt,
}
