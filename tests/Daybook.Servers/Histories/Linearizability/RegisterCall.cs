namespace Daybook.Servers.Histories.Linearizability;

/// <summary>The operations on a register (a single stored value) in a consistency test.</summary>
public enum RegisterFunction
{
    /// <summary>Reads the stored value under test.</summary>
    Read,

    /// <summary>Overwrites the stored value under test.</summary>
    Write,

    /// <summary>Overwrites the stored value under test only if it equals an expected value.</summary>
    CompareAndSet,
}

/// <summary>A read, write or compare-and-set of a register (a single stored value), for linearizability tests.</summary>
/// <param name="Function">Whether the call is a read, a write or a compare-and-set.</param>
/// <param name="Key">
/// The name of the stored value that this test request reads or writes. Use the empty string if the test has only one.
/// </param>
/// <param name="Value">The new value of a write or compare-and-set.</param>
/// <param name="Expected">The value that a compare-and-set expects to find. Null means that no value must be stored yet.</param>
public readonly record struct RegisterCall(RegisterFunction Function, string Key, long Value = 0, long? Expected = null)
{
    /// <summary>Creates a test request that reads the value stored under a key.</summary>
    public static RegisterCall Read(string key) => new(RegisterFunction.Read, key);

    /// <summary>Creates a test request that overwrites the value stored under a key.</summary>
    public static RegisterCall Write(string key, long value) => new(RegisterFunction.Write, key, value);

    /// <summary>Creates a test request that overwrites the value stored under a key only if it equals the expected value.</summary>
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
