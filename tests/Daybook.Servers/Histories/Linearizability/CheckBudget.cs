namespace Daybook.Servers.Histories.Linearizability;

/// <summary>
/// Limits on the time and work that <see cref="LinearizabilityChecker"/> may spend. If it reaches a limit, it gives up and reports
/// <c>Unknown</c>.
/// </summary>
/// <remarks>Limits are needed because the problem is NP-complete.</remarks>
public sealed record CheckBudget
{
    /// <summary>The default limits for checking a test history: 20 million search steps and one minute.</summary>
    public static readonly CheckBudget Default = new();

    /// <summary>
    /// How many steps the linearizability checker may take to find a valid order for a test's calls before it gives up. Default: 20
    /// million.
    /// </summary>
    /// <remarks>Each step tries one call, and uses at worst about 100 bytes of memory.</remarks>
    public long MaxSteps { get; init; } = 20_000_000;

    /// <summary>How long the check may take. Default: one minute.</summary>
    public TimeSpan MaxTime { get; init; } = TimeSpan.FromMinutes(1);

    /// <summary>The clock that <see cref="MaxTime"/> is measured by. Default: the system's.</summary>
    public TimeProvider Time { get; init; } = TimeProvider.System;
}
