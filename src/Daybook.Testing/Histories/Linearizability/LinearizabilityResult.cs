namespace Daybook.Testing.Histories.Linearizability;

/// <summary>The verdict of a linearizability check.</summary>
public enum LinearizabilityVerdict
{
    /// <summary>The check exhausted its budget before it reached a verdict.</summary>
    Unknown,

    /// <summary>There is an order of the operations that explains all answers and agrees with real time.</summary>
    Linearizable,

    /// <summary>For at least one key, no order of the operations explains the results and agrees with real time.</summary>
    NotLinearizable,
}

/// <summary>The result of a linearizability check.</summary>
/// <typeparam name="TCall">The request type.</typeparam>
/// <typeparam name="TReturn">The response type.</typeparam>
/// <param name="Verdict">Whether the history is linearizable.</param>
/// <param name="Violation">The evidence; not null exactly if the history is not linearizable.</param>
/// <param name="Steps">The number of search steps used.</param>
public sealed record LinearizabilityResult<TCall, TReturn>(
    LinearizabilityVerdict Verdict, LinearizabilityViolation<TCall, TReturn>? Violation, long Steps)
{
    /// <inheritdoc />
    public override string ToString() => $"{Verdict} after {Steps} steps{(Violation is null ? "" : $": {Violation}")}";
}
