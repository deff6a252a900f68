namespace Daybook.Testing.Histories.Linearizability;

/// <summary>The verdict of a linearizability check.</summary>
public enum LinearizabilityVerdict
{
    /// <summary>The check exhausted its budget before it reached a verdict.</summary>
    Unknown,

    /// <summary>
    /// The history is linearizable: some sequential order of the operations explains all results and agrees with real time.
    /// </summary>
    Linearizable,

    /// <summary>For at least one key, no order of the operations explains the results and agrees with real time.</summary>
    NotLinearizable,
}

/// <summary>The result of a linearizability check.</summary>
/// <typeparam name="TCall">The request type.</typeparam>
/// <typeparam name="TReturn">The response type.</typeparam>
/// <param name="Verdict">Whether the history is linearizable.</param>
/// <param name="Violation">The details of the violation if the history is not linearizable; otherwise null.</param>
/// <param name="Steps">The number of search steps used.</param>
public sealed record LinearizabilityResult<TCall, TReturn>(
    LinearizabilityVerdict Verdict, LinearizabilityViolation<TCall, TReturn>? Violation, long Steps)
{
    /// <inheritdoc />
    public override string ToString() => $"{Verdict} after {Steps} steps{(Violation is null ? "" : $": {Violation}")}";
}
