using Daybook.Core.Log;

namespace Daybook.Core.Upgrade;

/// <summary>
/// Imports the progress of reactions, which 0.1.0 kept only with the read models. A reaction that has no record in a journal with events
/// gets a tentative start. This step replaces it with the sink's checkpoint, which is the same offset if the reaction is new.
/// </summary>
internal sealed class ReactionProgressStep : UpgradeStep
{
    public override string Name => "Import the progress of reactions";

    /// <summary>Tells for each partition whether the step is pending.</summary>
    public static async ValueTask<Func<PartitionId, bool>> FindPendingAsync(StoredBook book, CancellationToken cancellationToken)
    {
        if (await book.PredatesProgressAsync(cancellationToken).ConfigureAwait(false))
            return _ => true;
        var pending = new HashSet<PartitionId>();
        foreach (var (reaction, partition) in await book.Progress.ListAsync(cancellationToken).ConfigureAwait(false))
        {
            if (await book.Progress.ReadAsync(reaction, partition, cancellationToken).ConfigureAwait(false)
                is { IsTentative: true, IsRetired: false })
                pending.Add(partition);
        }
        return pending.Contains;
    }

    /// <returns>What the book has afterwards, which is unchanged if a later owner was faster.</returns>
    public static ValueTask<ProgressState> RunAsync(
        StoredBook book, string reaction, PartitionId partition, ProgressState inSink, CancellationToken cancellationToken) =>
        book.Progress.ChangeAsync(
            reaction, partition, found => found is null || (found.IsTentative && found.Epoch <= inSink.Epoch) ? inSink : found,
            cancellationToken);

    public override bool IsPending(PartitionFacts partition) => partition.HasTentativeProgress;
}
