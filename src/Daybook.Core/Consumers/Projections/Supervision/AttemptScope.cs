using Daybook.Projections;

namespace Daybook.Reactions;

/// <summary>The run whose attempts an <see cref="AttemptTable"/> counts.</summary>
/// <param name="Key">Its record in the coordinator.</param>
/// <param name="Epoch">The owner that it runs for.</param>
/// <param name="Context">Its threads, clock and options.</param>
/// <param name="Checkpoint">Returns its progress. Stored attempts before that are dropped.</param>
/// <param name="Ending">Returns the token that is cancelled when it ends.</param>
internal sealed record AttemptScope(
    string Key, Epoch Epoch, ProjectionRunnerContext Context, Func<JournalOffset> Checkpoint, Func<CancellationToken> Ending);
