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
        var (key, parts) = (LetterKey.Of(reaction, recorded.Stream, recorded.Version, context.Router.Map), LetterContent.Split(recorded));
        var letter = LetterRecord.Of(reaction, recorded, parts, context.FailureOf(recorded, attempts, error));
        return index.UseAsync(key.PartitionIn(context.Router.Map), StoreAsync, cancellationToken);

        async ValueTask StoreAsync(ListedLetters letters)
        {
            if (context.Decoder.IsDeleted(recorded))
                return;
            if (letters.UsedBy(reaction) + parts.Length > Limit) // another process may have made room
                letters = await index.RecentAsync(cancellationToken).ConfigureAwait(false);
            var known = await FindAsync(letters, key, letter, cancellationToken).ConfigureAwait(false);
            if (known is { ReplayedAt: not null })
                return; // the event has had its effect, and came again only because progress was lost
            if (!await letters.TryCreateAsync(key, letter, parts, Limit, cancellationToken).ConfigureAwait(false))
                throw new PoisonEventException(ProjectionId.ReactionPrefix + reaction, recorded, NoRoom(error));
            LogAdded(letter, recorded, letters.UsedBy(reaction));
        }
    }

    private void LogAdded(LetterRecord letter, RecordedEvent recorded, int used)
    {
        var isCommand = LetterRecord.IsOfOutbox(recorded);
        if (isCommand)
            context.Logger.CommandLettered(letter.Id, recorded.Stream, recorded.Version, letter.Error);
        else
            context.Logger.DeadLettered(letter.Reaction, recorded.Stream, recorded.Version, letter.Attempts, letter.Error);
        if (used < WarningShare * Limit)
            return;
        if (isCommand)
            context.Logger.OutboxNearLimit(used, Limit);
        else
            context.Logger.LettersNearLimit(letter.Reaction, used, Limit);
    }

    /// <summary>Finds an earlier letter of the same event. Deletes whatever else has its key: the remains of an interrupted write, or the
    /// letter of an event that a restore has cut off.</summary>
    private static async ValueTask<LetterEntry?> FindAsync(
        ListedLetters letters, LetterKey key, LetterRecord letter, CancellationToken cancellationToken)
    {
        var entry = letters.Find(key);
        if (entry is null || (await letters.Store.ReadAsync(key, cancellationToken).ConfigureAwait(false))?.Id == letter.Id)
            return entry;
        await letters.DeleteAsync(entry, cancellationToken).ConfigureAwait(false);
        return null;
    }

    private DaybookException NoRoom(Exception error) => new(ErrorCode.TooLarge,
        $"{ExceptionText.Describe(error).TrimEnd('.')}. There is no room for another dead letter: replay or drop some, or raise " +
        $"{nameof(ProjectionOptions)}.{nameof(ProjectionOptions.MaxDeadLetters)} from {Limit}.", ExceptionText.Readable(error));
}
