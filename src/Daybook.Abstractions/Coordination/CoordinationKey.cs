namespace Daybook.Coordination;

/// <summary>
/// Validates keys, lock names and values for implementations of <see cref="ICoordinator"/>, the store for a book's metadata and locks.
/// </summary>
public static class CoordinationKey
{
    /// <summary>The maximum length of a key or lock name in a book's metadata store: 200 characters.</summary>
    public const int MaxLength = 200;

    /// <summary>The maximum size of a value in a book's metadata store: 65,536 bytes (64 KiB).</summary>
    public const int MaxValueBytes = 64 * 1024;

    /// <summary>
    /// Throws a <see cref="DaybookException"/> if a metadata key or lock name is invalid. It must be a path such as <c>nodes/a</c>, of at
    /// most 200 characters.
    /// </summary>
    /// <remarks>
    /// Slashes separate its segments, which consist of ASCII letters, digits, hyphens, underscores and dots. A segment cannot be empty,
    /// <c>.</c> or <c>..</c>.
    /// </remarks>
    /// <exception cref="DaybookException"><see cref="ErrorCode.InvalidArgument"/>, naming the key.</exception>
    public static void Check(string key)
    {
        ArgumentNullException.ThrowIfNull(key);
        if (key.Length > MaxLength)
            throw new DaybookException(ErrorCode.InvalidArgument,
                $"Key '{key[..20]}…' has {key.Length} characters; the limit is {MaxLength}.");
        foreach (var segment in key.AsSpan().Split('/'))
            if (!IsSegment(key.AsSpan()[segment]))
                throw new DaybookException(ErrorCode.InvalidArgument,
                    $"Key '{key}' must consist of segments of letters, digits, '-', '_' and '.' separated by '/'.");
    }

    /// <summary>Throws a <see cref="DaybookException"/> if a value is larger than 64 KiB, the limit in a book's metadata store.</summary>
    /// <exception cref="DaybookException"><see cref="ErrorCode.TooLarge"/>, naming the key.</exception>
    public static void CheckValue(string key, ReadOnlyMemory<byte> value)
    {
        if (value.Length > MaxValueBytes)
            throw new DaybookException(ErrorCode.TooLarge, $"The value of '{key}' has {value.Length} bytes; the limit is {MaxValueBytes}.");
    }

    /// <summary>
    /// Returns whether a key is exactly one path segment below a prefix: <c>a/b</c> is a child of <c>a</c>, but <c>a/b/c</c> is not. The
    /// empty prefix is the root.
    /// </summary>
    public static bool IsChild(string prefix, string key)
    {
        ArgumentNullException.ThrowIfNull(prefix);
        ArgumentNullException.ThrowIfNull(key);
        var start = prefix.Length == 0 ? 0 : prefix.Length + 1;
        return key.Length > start
            && key.StartsWith(prefix, StringComparison.Ordinal)
            && (start == 0 || key[prefix.Length] == '/')
            && key.IndexOf('/', start) < 0;
    }

    private static bool IsSegment(ReadOnlySpan<char> segment)
    {
        if (segment is "" or "." or "..")
            return false;
        foreach (var c in segment)
            if (!char.IsAsciiLetterOrDigit(c) && c is not ('-' or '_' or '.'))
                return false;
        return true;
    }
}
