namespace Daybook.Testing.Histories.Linearizability;

/// <summary>The result of reading or writing a register (a single stored value) in a consistency test.</summary>
/// <param name="Value">The value read. Null for an empty register, and for calls other than reads.</param>
/// <param name="Applied">Whether a write or compare-and-set replaced the value.</param>
public readonly record struct RegisterReturn(long? Value, bool Applied)
{
    /// <summary>The result of a write.</summary>
    public static readonly RegisterReturn Written = new(null, true);

    /// <summary>Creates the result of a read.</summary>
    public static RegisterReturn Read(long? value) => new(value, false);

    /// <summary>Creates the result of a compare-and-set.</summary>
    public static RegisterReturn CompareAndSet(bool applied) => new(null, applied);

    /// <inheritdoc />
    public override string ToString() => Applied ? "done" : Value?.ToString() ?? "nil";
}
