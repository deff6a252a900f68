using Daybook.Core.Log;
using Daybook.Projections;

namespace Daybook.Reactions;

/// <summary>Stores new dead letters, within the limit of each reaction.</summary>
internal sealed class LetterIntake(LetterContext context, LetterIndex index)
{
    private const double WarningShare = 0.8;

    private int Limit => context.Options.MaxDeadLetters;

    /// <inheritdoc cref="LocalDeadLetters.AddAsync"/>
    public ValueTask AddAsync(string reaction, RecordedEvent recorded, int attempts, Exception error, CancellationToken cancellationToken)
    {
        var (key, parts) = (LetterKey.Of(reaction, recorded.Stream, recorded.Version), LetterContent.Split(recorded));
        var letter = LetterRecord.Of(reaction, recorded, parts, context.FailureOf(recorded, attempts, error));
        return index.ChangeAsync(StoreAsync, cancellationToken);

        async ValueTask StoreAsync(LetterStore store, List<LetterEntry> entries)
        {
            var known = await FindAsync(store, entries.Find(entry => entry.Key == key), letter, cancellationToken).ConfigureAwait(false);
            if (known is { ReplayedAt: not null })
                return; // the event has had its effect, and came again only because progress was lost
            var others = entries.FindAll(entry => entry.Key.Reaction == reaction && entry.Key != key);
            var used = others.Where(entry => entry.IsPending).Sum(entry => entry.Size) + parts.Length;
            if (used > Limit && known is null)
                throw new PoisonEventException(ProjectionId.ReactionPrefix + reaction, recorded, NoRoom(error));
            await EvictAsync(store, others, Limit - used, cancellationToken).ConfigureAwait(false);
            await store.CreateAsync(key, letter, parts, cancellationToken).ConfigureAwait(false);
            context.Logger.DeadLettered(reaction, recorded.Stream, recorded.Version, attempts, letter.Error);
            if (used >= WarningShare * Limit)
                context.Logger.LettersNearLimit(reaction, used, Limit);
        }
    }

    /// <summary>Finds an earlier letter of the same event. Deletes whatever else has its key: the remains of an interrupted write, or the
    /// letter of an event that a restore has cut off.</summary>
    private static async ValueTask<LetterEntry?> FindAsync(
        LetterStore store, LetterEntry? entry, LetterRecord letter, CancellationToken cancellationToken)
    {
        if (entry is null || (await store.ReadAsync(entry.Key, cancellationToken).ConfigureAwait(false))?.Id == letter.Id)
            return entry;
        await store.DeleteAsync(entry, cancellationToken).ConfigureAwait(false);
        return null;
    }

    /// <summary>Deletes the replayed letters that do not fit into the room that is left, oldest first.</summary>
    private static async ValueTask EvictAsync(LetterStore store, List<LetterEntry> entries, int room, CancellationToken cancellationToken)
    {
        foreach (var entry in entries.Where(entry => entry.ReplayedAt is not null).OrderByDescending(entry => entry.ReplayedAt))
        {
            room -= entry.Size;
            if (room < 0)
                await store.DeleteAsync(entry, cancellationToken).ConfigureAwait(false);
        }
    }

    private DaybookException NoRoom(Exception error) => new(ErrorCode.TooLarge,
        $"{ExceptionText.Of(error).TrimEnd('.')}. There is no room for another dead letter: replay or drop some, or raise " +
        $"{nameof(ProjectionOptions)}.{nameof(ProjectionOptions.MaxDeadLetters)} from {Limit}.", ExceptionText.Readable(error));
}
