namespace Daybook.ZooKeeper;

/// <summary>The exception thrown when an operation in a multi request fails. None of the operations took effect.</summary>
public sealed class ZooKeeperMultiException : ZooKeeperException
{
    internal ZooKeeperMultiException(ZooKeeperOperation failed, int index, IReadOnlyList<ZooKeeperError> errors)
        : base(errors[index], failed.Path,
            $"Operation {index} of the multi, on '{failed.Path}', failed with {errors[index]}; no operation was applied.") =>
        (Index, Errors) = (index, errors);

    /// <summary>The zero-based index of the operation that failed.</summary>
    public int Index { get; }

    /// <summary>
    /// An error for each operation: the cause at <see cref="Index"/>, <see cref="ZooKeeperError.None"/> for those before it, which were
    /// rolled back, and <see cref="ZooKeeperError.RuntimeInconsistency"/> for those after it, which were not tried.
    /// </summary>
    public IReadOnlyList<ZooKeeperError> Errors { get; }
}
