namespace Daybook.Servers.Histories.Linearizability;

/// <summary>Whether recorded concurrent calls behaved as if they ran one at a time (linearizability).</summary>
public enum LinearizabilityVerdict
{
    /// <summary>The check reached its time or step limit (<see cref="CheckBudget"/>) before it could decide.</summary>
    Unknown,

    /// <summary>
    /// The check passed: the calls behaved as if they ran one at a time, each at some moment between its request and its response.
    /// </summary>
    Linearizable,

    /// <summary>
    /// The check failed: the results are impossible if the calls ran one at a time, each at some moment between its request and its
    /// response.
    /// </summary>
    NotLinearizable,
}

/// <summary>The result of checking whether recorded concurrent calls behaved as if they ran one at a time (linearizability).</summary>
/// <typeparam name="TCall">The request type.</typeparam>
/// <typeparam name="TReturn">The response type.</typeparam>
/// <param name="Verdict">Whether the check passed, failed, or gave up at its time or step limit.</param>
/// <param name="Violation">The details of the inconsistency if the check failed; otherwise null.</param>
/// <param name="Steps">How much work the check did, in search steps. Each step tries one operation as the next in a possible order.</param>
public sealed record LinearizabilityResult<TCall, TReturn>(
    LinearizabilityVerdict Verdict, LinearizabilityViolation<TCall, TReturn>? Violation, long Steps)
{
    /// <inheritdoc />
    public override string ToString() => $"{Verdict} after {Steps} steps{(Violation is null ? "" : $": {Violation}")}";
}
