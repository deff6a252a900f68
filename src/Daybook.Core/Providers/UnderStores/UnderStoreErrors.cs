namespace Daybook.Tiering;

/// <summary>The errors of the under-store contract, worded once for every provider.</summary>
public static class UnderStoreErrors
{
    /// <summary>No object has that name, or no longer.</summary>
    /// <param name="place"><see cref="IUnderStore.Place"/>.</param>
    /// <param name="name">The object.</param>
    public static DaybookException NoSuchObject(string place, string name) => new(
        ErrorCode.NoSuchObject,
        $"Object '{name}' does not exist in {place}. If the right place is mounted or configured, restore the object from a copy.");

    /// <summary>The name is taken by other content.</summary>
    /// <param name="place"><see cref="IUnderStore.Place"/>.</param>
    /// <param name="name">The object.</param>
    public static DaybookException OtherContent(string place, string name) =>
        new(ErrorCode.VersionMismatch, $"Object '{name}' exists in {place} with other content. Objects never change; choose another name.");

    /// <summary>An object has not the bytes that were put.</summary>
    /// <param name="place"><see cref="IUnderStore.Place"/>.</param>
    /// <param name="name">The object.</param>
    public static DaybookException Damaged(string place, string name) => new(
        ErrorCode.Corrupted,
        $"Object '{name}' in {place} has other bytes than were written, or it is encrypted. Restore it from a copy, or read it " +
        "with its keys.");

    /// <summary>The service did not do what it was asked for.</summary>
    /// <param name="place"><see cref="IUnderStore.Place"/>.</param>
    /// <param name="name">The object.</param>
    /// <param name="cause">What the service answered.</param>
    /// <param name="reason">What that means and what to do; null for the message of <paramref name="cause"/>.</param>
    public static DaybookException Unavailable(string place, string name, Exception cause, string? reason = null)
    {
        ArgumentNullException.ThrowIfNull(cause);
        return new(ErrorCode.Unavailable, $"Object '{name}' in {place} could not be reached: {reason ?? cause.Message}", cause);
    }

    /// <summary>Checks what is to be put.</summary>
    /// <exception cref="DaybookException"><see cref="ErrorCode.InvalidArgument"/> for the name,
    /// <see cref="ErrorCode.TooLarge"/> for the content.</exception>
    public static void CheckObject(string name, ReadOnlyMemory<byte> content)
    {
        Coordination.CoordinationKey.Check(name);
        if (content.Length > IUnderStore.MaxObjectBytes)
            throw new DaybookException(ErrorCode.TooLarge,
                $"Object '{name}' has {content.Length} bytes; the limit is {IUnderStore.MaxObjectBytes}.");
    }
}
