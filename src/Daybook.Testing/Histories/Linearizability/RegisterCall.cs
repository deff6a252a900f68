namespace Daybook.Testing.Histories.Linearizability;

/// <summary>The operations on a register (a single stored value) in a consistency test.</summary>
public enum RegisterFunction
{
    /// <summary>Read the value.</summary>
    Read,

    /// <summary>Replace the value.</summary>
    Write,

    /// <summary>Replace the value if it is the expected one.</summary>
    CompareAndSet,
}

/// <summary>A read, write or compare-and-set of a register (a single stored value), for linearizability tests.</summary>
/// <param name="Function">Whether the call is a read, a write or a compare-and-set.</param>
/// <param name="Key">The register's name. Use the empty string if there is only one register.</param>
/// <param name="Value">The new value of a write or compare-and-set.</param>
/// <param name="Expected">The value that a compare-and-set expects to find. Null expects an empty register.</param>
public readonly record struct RegisterCall(RegisterFunction Function, string Key, long Value = 0, long? Expected = null)
{
    /// <summary>Creates a call that reads a register.</summary>
    public static RegisterCall Read(string key) => new(RegisterFunction.Read, key);

    /// <summary>Creates a call that replaces a register's value.</summary>
    public static RegisterCall Write(string key, long value) => new(RegisterFunction.Write, key, value);

    /// <summary>Creates a call that replaces a register's value if it equals <paramref name="expected"/>.</summary>
    public static RegisterCall CompareAndSet(string key, long? expected, long value) =>
        new(RegisterFunction.CompareAndSet, key, value, expected);

    /// <inheritdoc />
    public override string ToString() => Function switch
    {
        RegisterFunction.Read => $"read {Key}",
        RegisterFunction.Write => $"write {Key} {Value}",
        _ => $"cas {Key} {Expected?.ToString() ?? "nil"} {Value}",
    };
}
