using Daybook.Core.Log;
using Daybook.Core.Model;

namespace Daybook.Reactions;

/// <summary>Keeps a side effect from repeating the events that a <see cref="Substitute"/> has handled.</summary>
internal static class Substitutes
{
    /// <returns>Where the run begins.</returns>
    /// <exception cref="DaybookException"><see cref="ErrorCode.Unavailable"/>: it must wait for an operator.</exception>
    public static async ValueTask<JournalOffset> PassAsync(EffectRun run, JournalOffset checkpoint, CancellationToken cancellationToken)
    {
        if (run.Effect.InBook is not { } book)
            return checkpoint;
        foreach (var substitute in book.Holds().Substitutes.Where(each => each.Reaction == run.Effect.Id.Name))
        {
            var progress = await book.Storage.Progress.ReadAsync(substitute.Name, run.Feed.Partition, cancellationToken)
                .ConfigureAwait(false);
            if (progress is not { IsRetired: false } || progress.Next <= checkpoint
                || progress.Next.Value <= progress.History[0][ProgressHistory.Offset])
                continue;
            if (substitute.Error is not null)
                throw new DaybookException(ErrorCode.Unavailable, substitute.Error);
            checkpoint = progress.Next < run.Feed.Head ? progress.Next : run.Feed.Head;
        }
        return checkpoint;
    }
}
