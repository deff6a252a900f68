namespace Daybook.Deploys.Tests.Changes;

internal enum Effect
{
    /// <summary>No command fails.</summary>
    Works,

    /// <summary>The first new node does not start.</summary>
    Refused,

    /// <summary>While both releases run, some commands fail and write nothing.</summary>
    CommandsFail,

    /// <summary>After the deploy or the rollback, some work waits for the remedy that the log names.</summary>
    Stalls,
}

/// <summary>A row of the table in "Changing your code".</summary>
/// <param name="Text">Its first cell, without links.</param>
/// <param name="Effect">Its second cell.</param>
/// <param name="Messages">Words of the errors and warnings that name the remedy. No other error is allowed.</param>
internal sealed record Rule(string Text, Effect Effect, params string[] Messages)
{
    /// <summary>Whether it has that effect only with several owners, and works otherwise.</summary>
    public bool NeedsSilos { get; init; }

    public Rule On(Topology topology) => NeedsSilos && topology != Topology.Silos ? new(Text, Effect.Works) : this;

    public bool IsReportedBy(string message) => Messages.Any(words => message.Contains(words, StringComparison.Ordinal));
}

/// <summary>A change to the application.</summary>
/// <param name="Name">A verb, a subject, and any details.</param>
/// <param name="Apply">Makes the new release.</param>
internal sealed record Change(string Name, Func<Release, Release> Apply)
{
    public Rule Rule { get; init; } = new("", Effect.Works);

    /// <summary>Makes a release that is deployed first, and stays.</summary>
    public Func<Release, Release>? Preparation { get; init; }

    /// <summary>Teaches the earlier release what the changed one has stored, after the rollback.</summary>
    public Func<Release, Release>? Repair { get; init; }

    /// <summary>Whether it takes away what other changes need, so that it cannot be kept.</summary>
    public bool BlocksOthers { get; init; }

    public override string ToString() => Name;
}
