namespace Daybook.Coordination;

/// <summary>
/// Creates the standard exceptions for implementations of <see cref="ICoordinator"/>, the store for a book's metadata and locks.
/// </summary>
public static class CoordinationErrors
{
    /// <summary>
    /// Creates the exception to throw when a write to a book's metadata fails because the key does not have the expected version.
    /// </summary>
    /// <param name="key">The record's key.</param>
    /// <param name="expected">The expected version, or null if the record was expected not to exist.</param>
    /// <param name="found">The actual version, or null if the record does not exist.</param>
    public static DaybookException VersionMismatch(string key, long? expected, long? found) =>
        new(ErrorCode.VersionMismatch, $"Record '{key}' was expected to {Describe(expected)}, but was found to {Describe(found)}.");

    private static string Describe(long? version) => version is { } v ? $"have version {v}" : "not exist";
}
