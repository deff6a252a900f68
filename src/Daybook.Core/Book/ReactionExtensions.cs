using Daybook.Core.Log;
using Daybook.Projections;

namespace Daybook;

/// <summary>Manages the progress that a book keeps of its reactions and outlets.</summary>
public static class ReactionExtensions
{
    /// <summary>
    /// Gives up the events that a reaction or outlet has not handled, after it was removed from the application. Until then truncation and
    /// retention keep them. If the name is registered again later, it starts as a new reaction, but not before a checkpoint that the
    /// read models still have.
    /// </summary>
    /// <param name="book">The book.</param>
    /// <param name="name">The name of the reaction, with or without the prefix <c>reaction:</c>.</param>
    /// <param name="cancellationToken">Stops it; call it again.</param>
    /// <exception cref="DaybookException"><see cref="ErrorCode.InvalidArgument"/>: this process runs the reaction, or is a client of
    /// silos. <see cref="ErrorCode.UnknownType"/>: the book has no progress of that name.</exception>
    public static async ValueTask RetireReactionAsync(this IDaybook book, string name, CancellationToken cancellationToken = default)
    {
        ArgumentException.ThrowIfNullOrEmpty(name);
        var hosted = await HostedStorage.OfAsync(book, cancellationToken).ConfigureAwait(false);
        var reaction = new ProjectionId(ProgressRecords.WithPrefix(name), 1);
        if (hosted.Runs(reaction))
            throw new DaybookException(ErrorCode.InvalidArgument,
                $"{reaction.Label} is registered in this program. Remove it from the application before you retire it.");
        await hosted.RecordProgressAsync(cancellationToken).ConfigureAwait(false); // a late write for a removed plugin would undo it
        await hosted.Storage.RetireReactionAsync(name, cancellationToken).ConfigureAwait(false);
    }
}
