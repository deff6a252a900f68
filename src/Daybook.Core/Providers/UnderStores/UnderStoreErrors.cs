namespace Daybook.Tiering;

/// <summary>
/// Creates the standard exceptions for implementations of <c>IUnderStore</c>, the storage for older events and backups, such as an S3
/// bucket.
/// </summary>
public static class UnderStoreErrors
{
    /// <summary>
    /// Creates the exception for a file that is missing from the storage for older events and backups. Its code is <c>NoSuchObject</c>.
    /// </summary>
    /// <param name="place"><see cref="IUnderStore.Place"/>.</param>
    /// <param name="name">The object.</param>
    public static DaybookException NoSuchObject(string place, string name) => new(
        ErrorCode.NoSuchObject,
        $"Object '{name}' does not exist in {place}. If the right place is mounted or configured, restore the object from a copy.");

    /// <summary>
    /// Creates the exception for an attempt to overwrite a stored file with different content. Its code is <c>VersionMismatch</c>.
    /// </summary>
    /// <param name="place"><see cref="IUnderStore.Place"/>.</param>
    /// <param name="name">The object.</param>
    public static DaybookException OtherContent(string place, string name) =>
        new(ErrorCode.VersionMismatch, $"Object '{name}' exists in {place} with other content. Objects never change; choose another name.");

    /// <summary>
    /// Creates the exception for a stored file whose content is no longer what was written. Its code is <c>Corrupted</c>.
    /// </summary>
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

    /// <summary>
    /// Checks a file before it is written to object storage. Throws <c>DaybookException</c> if its name is invalid or it is larger than 64
    /// MiB.
    /// </summary>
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
