using Daybook.Projections;

namespace Daybook.Core.Log;

/// <summary>
/// A truncation can fall between the record that holds the events of a transaction and the one that commits them. A reader that begins with
/// what is kept passes over that commit. Any other reader would miss events, and must fail.
/// </summary>
internal static class CutCommits
{
    /// <exception cref="DaybookException"><see cref="ErrorCode.Truncated"/>: the batch has such a commit.</exception>
    public static FeedBatch RequireNone(FeedBatch batch, PartitionId partition) => batch.HasCutCommit
        ? throw new DaybookException(ErrorCode.Truncated,
            $"A transaction that partition {partition} committed at or after offset {batch.First} has its events in a truncated ledger.")
        : batch;
}
