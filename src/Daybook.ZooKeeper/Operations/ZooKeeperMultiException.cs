namespace Daybook.ZooKeeper;

/// <summary>
/// The exception thrown when an operation in an atomic batch (<c>MultiAsync</c>) fails. None of the operations took effect.
/// </summary>
public sealed class ZooKeeperMultiException : ZooKeeperException
{
    internal ZooKeeperMultiException(ZooKeeperOperation failed, int index, IReadOnlyList<ZooKeeperError> errors)
        : base(errors[index], failed.Path,
            $"Operation {index} of the multi, on '{failed.Path}', failed with {errors[index]}; no operation was applied.") =>
        (Index, Errors) = (index, errors);

    /// <summary>The zero-based index of the operation that failed.</summary>
    public int Index { get; }

    /// <summary>
    /// The error code of each operation in the failed batch, in request order. The code at position <see cref="Index"/> is the cause of the
    /// failure.
    /// </summary>
    /// <remarks>
    /// Earlier operations were rolled back and have <see cref="ZooKeeperError.None"/>. Later ones were not tried and have
    /// <see cref="ZooKeeperError.RuntimeInconsistency"/>.
    /// </remarks>
    public IReadOnlyList<ZooKeeperError> Errors { get; }
}
