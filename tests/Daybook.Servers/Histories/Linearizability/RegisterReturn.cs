namespace Daybook.Servers.Histories.Linearizability;

/// <summary>The result of reading or writing a register (a single stored value) in a consistency test.</summary>
/// <param name="Value">
/// The value that a read returned in a consistency test. Null if no value was stored, or if the call was not a read.
/// </param>
/// <param name="Applied">Whether a write or compare-and-set replaced the value.</param>
public readonly record struct RegisterReturn(long? Value, bool Applied)
{
    /// <summary>The result to record in a consistency test for a call that successfully overwrote a stored value.</summary>
    public static readonly RegisterReturn Written = new(null, true);

    /// <summary>
    /// Creates the result to record in a consistency test for a read that returned the given value. Null means that none was stored.
    /// </summary>
    public static RegisterReturn Read(long? value) => new(value, false);

    /// <summary>
    /// Creates the result to record in a consistency test for a compare-and-set call. Pass true if the call replaced the value.
    /// </summary>
    public static RegisterReturn CompareAndSet(bool applied) => new(null, applied);

    /// <inheritdoc />
    public override string ToString() => Applied ? "done" : Value?.ToString() ?? "nil";
}
