namespace Daybook.Servers.Histories.Linearizability;

/// <summary>
/// Checks whether the concurrent calls recorded in a test behaved as if they ran one at a time, each at some moment between its request and
/// its response (linearizability).
/// </summary>
public static class LinearizabilityChecker
{
    /// <summary>
    /// Checks whether recorded concurrent calls behaved as if they ran one at a time (linearizability). The model defines the correct
    /// results, and each object is checked separately.
    /// </summary>
    /// <remarks>
    /// Failed operations did not happen; those with an unknown outcome may take effect at any time after their invocation, or never.
    /// </remarks>
    /// <param name="history">The recorded operations.</param>
    /// <param name="model">The expected sequential behavior.</param>
    /// <param name="budget">The limits for all keys together. Default: <see cref="CheckBudget.Default"/>.</param>
    /// <returns>The violation of the first key that has one; "unknown" only if no key has one and the budget was used up.</returns>
    public static LinearizabilityResult<TCall, TReturn> Check<TState, TCall, TReturn>(
        History<TCall, TReturn> history, ISequentialModel<TState, TCall, TReturn> model, CheckBudget? budget = null)
    {
        ArgumentNullException.ThrowIfNull(history);
        ArgumentNullException.ThrowIfNull(model);
        var meter = new BudgetMeter(budget ?? CheckBudget.Default);
        var verdict = LinearizabilityVerdict.Linearizable;
        foreach (var operations in history.Operations.Where(o => o.Completion != Completion.Fail).GroupBy(o => model.KeyOf(o.Call)))
        {
            var result = new LinearizationSearch<TState, TCall, TReturn>(operations.Key, operations, model, meter).Run();
            if (result.Violation is not null) return result;
            if (result.Verdict == LinearizabilityVerdict.Unknown) verdict = result.Verdict;
        }
        return new(verdict, null, meter.Steps);
    }
}
