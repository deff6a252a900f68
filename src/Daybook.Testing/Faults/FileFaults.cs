namespace Daybook.Testing.Faults;

/// <summary>
/// Configures the failures that a <see cref="SimulatedFileSystem"/> injects in a test, such as I/O errors, a full disk or a power failure.
/// </summary>
public sealed class FileFaults
{
    private readonly Dictionary<FileOperation, (int Skip, Exception With)> _failures = [];
    private int? _mutationsLeft;

    /// <summary>
    /// Whether to simulate a faulty disk on which a flush (fsync) reports success, but the data can still be lost in a crash. Default
    /// false.
    /// </summary>
    public bool LyingSync { get; set; }

    /// <summary>Whether locking a file succeeds even if it is already locked, as on some network file systems.</summary>
    /// <remarks>
    /// The previous holder is not stopped or notified. It can only find out by checking <c>IFolderLock.IsHeld</c>, which becomes false.
    /// </remarks>
    public bool IgnoreLocks { get; set; }

    /// <summary>
    /// Whether the simulated file system enforces the restrictions of Windows. Default false, unless the <see cref="AppContext"/> switch
    /// <c>Daybook.Testing.WindowsRules</c> is on.
    /// </summary>
    /// <remarks>
    /// If true, an open file cannot be replaced or deleted. A name that Windows reserves, or that differs from another only in case, cannot
    /// be created.
    /// </remarks>
    public bool WindowsRules { get; set; } = AppContext.TryGetSwitch("Daybook.Testing.WindowsRules", out var isOn) && isOn;

    /// <summary>
    /// The probability, from 0 to 1, that opening, renaming or deleting a file hits a simulated Windows "file in use" error. Default 0.
    /// </summary>
    /// <remarks>The operation then fails once or twice before it succeeds.</remarks>
    public double SharingViolationRate { get; set; }

    /// <summary>The disk's capacity in bytes. Reserving or writing beyond it fails with "disk full". Default: no limit.</summary>
    public long SpaceBytes { get; set; } = long.MaxValue;

    /// <summary>
    /// Makes the next file operation of the given kind, such as a read, throw once. The default exception is an <see cref="IOException"/>.
    /// </summary>
    /// <param name="operation">The kind.</param>
    /// <param name="skip">The number of such operations that succeed first.</param>
    /// <param name="with">The exception to throw, or null for an <see cref="IOException"/>.</param>
    public void FailNext(FileOperation operation, int skip = 0, Exception? with = null) =>
        _failures[operation] = (skip, with ?? new IOException($"Injected: {operation} failed."));

    /// <summary>
    /// Schedules a simulated power failure during a later file operation. Pass 1 for the next operation, 2 for the one after it, and so on;
    /// reads do not count.
    /// </summary>
    /// <remarks>That operation throws <see cref="SimulatedCrashException"/>. See <see cref="SimulatedFileSystem.Crash"/>.</remarks>
    public void CrashAfter(int mutations) => _mutationsLeft = mutations;

    /// <summary>
    /// Cancels the failures scheduled with <see cref="FailNext"/> and <see cref="CrashAfter"/>. The other fault settings are unchanged.
    /// </summary>
    public void Clear()
    {
        _failures.Clear();
        _mutationsLeft = null;
    }

    /// <summary>What the operation that is about to run must fail with, if anything.</summary>
    internal Exception? Next(FileOperation operation)
    {
        if (operation != FileOperation.Read && _mutationsLeft is { } left && (_mutationsLeft = left - 1) <= 0)
        {
            _mutationsLeft = null;
            return new SimulatedCrashException();
        }
        if (!_failures.TryGetValue(operation, out var failure))
            return null;
        _failures[operation] = failure with { Skip = failure.Skip - 1 };
        if (failure.Skip > 0)
            return null;
        _failures.Remove(operation);
        return failure.With;
    }
}
