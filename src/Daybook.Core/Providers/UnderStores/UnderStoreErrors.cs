namespace Daybook.Tiering;

/// <summary>
/// Creates the standard exceptions for providers of object storage (<c>IUnderStore</c>), so that they all use the same messages.
/// </summary>
public static class UnderStoreErrors
{
    /// <summary>Creates the exception for an object that does not exist or was deleted.</summary>
    /// <param name="place"><see cref="IUnderStore.Place"/>.</param>
    /// <param name="name">The object.</param>
    public static DaybookException NoSuchObject(string place, string name) => new(
        ErrorCode.NoSuchObject,
        $"Object '{name}' does not exist in {place}. If the right place is mounted or configured, restore the object from a copy.");

    /// <summary>Creates the exception for a name that already holds different content.</summary>
    /// <param name="place"><see cref="IUnderStore.Place"/>.</param>
    /// <param name="name">The object.</param>
    public static DaybookException OtherContent(string place, string name) =>
        new(ErrorCode.VersionMismatch, $"Object '{name}' exists in {place} with other content. Objects never change; choose another name.");

    /// <summary>Creates the exception for an object whose bytes differ from those written.</summary>
    /// <param name="place"><see cref="IUnderStore.Place"/>.</param>
    /// <param name="name">The object.</param>
    public static DaybookException Damaged(string place, string name) => new(
        ErrorCode.Corrupted,
        $"Object '{name}' in {place} has other bytes than were written, or it is encrypted. Restore it from a copy, or read it " +
        "with its keys.");

    /// <summary>Creates the exception for a failed request to the storage service.</summary>
    /// <param name="place"><see cref="IUnderStore.Place"/>.</param>
    /// <param name="name">The object.</param>
    /// <param name="cause">What the service answered.</param>
    /// <param name="reason">What that means and what to do; null for the message of <paramref name="cause"/>.</param>
    public static DaybookException Unavailable(string place, string name, Exception cause, string? reason = null)
    {
        ArgumentNullException.ThrowIfNull(cause);
        return new(ErrorCode.Unavailable, $"Object '{name}' in {place} could not be reached: {reason ?? cause.Message}", cause);
    }

    /// <summary>Validates an object's name and size before it is written.</summary>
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
