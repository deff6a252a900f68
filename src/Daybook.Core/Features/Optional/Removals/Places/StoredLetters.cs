using Daybook.Core.Log;
using Daybook.Core.Model;
using Daybook.Core.Partition;
using Daybook.Reactions;

namespace Daybook.Core.Features;

/// <summary>The dead letters of reactions and subscriptions, including replayed ones: their copies of events, and their errors.</summary>
internal sealed class StoredLetters(Book book) : IDataPlace
{
    private LetterStore Store => new(book.Storage.Value!.Coordinator);

    /// <summary>What the letters with a <see cref="LetterKey.Reaction"/> are called in a report.</summary>
    public static string KindOf(string reaction) =>
        LetterKey.OfSubscription("") is var prefix && reaction.StartsWith(prefix, StringComparison.Ordinal)
            ? $"Parked events of the subscription '{reaction[prefix.Length..]}'"
            : $"Dead letters of '{reaction}'";

    /// <summary>Reports a letter or parked event that is not deleted.</summary>
    public static async ValueTask SurveyErrorAsync(
        IDataSurvey survey, StreamId stream, long version, string error, bool hasNewEvent, CancellationToken cancellationToken)
    {
        var edited = survey.Editor.EditError(stream, version, error);
        if (hasNewEvent || edited != error)
            survey.Changes(survey.Editor.Scope.Kind == RemovalKind.Redaction ? "Dead letters and parked events" : ErasedErrors.Kind);
        if (await survey.HasOldValueAsync(stream, JsonTexts.Quote(edited), cancellationToken).ConfigureAwait(false))
            survey.Remains($"The dead letter or parked event of version {version} of '{stream}' has an old value in its error.");
    }

    public async ValueTask SurveyAsync(PartitionOwner owner, IDataSurvey survey, CancellationToken cancellationToken)
    {
        foreach (var entry in await ListAsync(owner.Id, cancellationToken).ConfigureAwait(false))
        {
            var fate = await FateOfAsync(entry, survey.Editor, cancellationToken).ConfigureAwait(false);
            if (fate.IsDeleted && entry.IsPending)
                survey.Changes(KindOf(entry.Key.Reaction));
            if (fate.Kept is { } letter)
                await SurveyErrorAsync(survey, letter.ToStreamId(), letter.Version, letter.Error, fate.Event is not null, cancellationToken)
                    .ConfigureAwait(false);
        }
    }

    public ValueTask EditAsync(PartitionOwner owner, IDataEditor editor, CancellationToken cancellationToken)
    {
        if (editor.Scope.Kind == RemovalKind.Forgetting) // other removals restart the consumers
            book.Client.Models.NoteErasure();
        return book.LocalLetters.Index.UseAsync(owner.Id, EditAllAsync, cancellationToken);

        async ValueTask EditAllAsync(ListedLetters letters)
        {
            foreach (var entry in await ListAsync(owner.Id, cancellationToken).ConfigureAwait(false))
            {
                var fate = await FateOfAsync(entry, editor, cancellationToken).ConfigureAwait(false);
                if (fate.IsDeleted)
                    await letters.DeleteAsync(entry, cancellationToken).ConfigureAwait(false);
                else if (fate.Kept is { } letter)
                    await ReplaceAsync(entry, letter, fate.Event, editor, cancellationToken).ConfigureAwait(false);
            }
        }
    }

    private ValueTask ReplaceAsync(
        LetterEntry entry, LetterRecord letter, RecordedEvent? replacement, IDataEditor editor, CancellationToken cancellationToken)
    {
        return replacement is not null ? Store.ReplaceAsync(entry, LetterContent.Split(replacement), Edit, cancellationToken)
            : Edit(letter.Error) == letter.Error ? default
            : Store.ChangeAsync(entry.Key, stored => stored with { Error = Edit(stored.Error) }, cancellationToken);

        string Edit(string error) => editor.EditError(letter.ToStreamId(), letter.Version, error);
    }

    private async ValueTask<List<LetterEntry>> ListAsync(PartitionId partition, CancellationToken cancellationToken) =>
        (await Store.ListAsync(cancellationToken).ConfigureAwait(false))
            .FindAll(entry => entry.Key.PartitionIn(book.Client.Partitions.Map) == partition);

    private async ValueTask<Fate> FateOfAsync(LetterEntry entry, IDataEditor editor, CancellationToken cancellationToken)
    {
        // A crash can leave parts without their letter.
        if (IsOfDeletedSubscription(entry.Key, editor.Scope)
            || await Store.ReadAsync(entry.Key, cancellationToken).ConfigureAwait(false) is not { } letter)
            return new(IsDeleted: true);
        var stream = letter.ToStreamId();
        if (letter.Stream.StartsWith(LetterRecord.OutboxPrefix, StringComparison.Ordinal))
            return new(editor.Deletes(stream)); // the outbox edits it, and a second writer could bring its old body back
        var isNotice = EngineEvents.IsPartitionStream(stream);
        if (!isNotice && !editor.Deletes(stream) && !editor.IsStale(letter.Stream))
            return new(IsDeleted: false, letter);
        var fromJournal = letter.Parts > 1 && editor.Scope.Kind == RemovalKind.Redaction
            ? await FindAsync(letter, cancellationToken).ConfigureAwait(false)
            : null;
        if ((fromJournal ?? await ReadEventAsync(entry.Key, letter, editor, cancellationToken).ConfigureAwait(false)) is not { } copy)
            return new(IsDeleted: true);
        if (isNotice && editor.Scope.Tenant is { } tenant && copy.Metadata.Tenant != tenant)
            return default;
        return await editor.EditAsync(copy, cancellationToken).ConfigureAwait(false) is not { } edited ? new(IsDeleted: true)
            : new(IsDeleted: false, letter, ReferenceEquals(edited, copy) ? fromJournal : edited);
    }

    private static bool IsOfDeletedSubscription(LetterKey key, RemovalScope scope) => scope.Kind == RemovalKind.Tenant
        && key.Reaction.StartsWith(LetterKey.OfSubscription(TenantScope.Named(scope.Tenant!).SubscriptionPrefix), StringComparison.Ordinal);

    /// <returns>Null if the letter of a deleted stream has lost some of its parts.</returns>
    private async ValueTask<RecordedEvent?> ReadEventAsync(LetterKey key, LetterRecord letter, IDataEditor editor, CancellationToken token)
    {
        try
        {
            return await Store.ReadEventAsync(key, letter, token).ConfigureAwait(false);
        }
        catch (DaybookException e) when (e.Code == ErrorCode.Corrupted && editor.Deletes(letter.ToStreamId()))
        {
            return null;
        }
    }

    /// <summary>The records of a large letter are replaced one by one. The journal has the whole event after a crash in between.</summary>
    private async ValueTask<RecordedEvent?> FindAsync(LetterRecord letter, CancellationToken cancellationToken)
    {
        try
        {
            var found = await book.Client.Partitions.EventAtAsync(letter.ToStreamId(), letter.Version, cancellationToken)
                .ConfigureAwait(false);
            return found?.Metadata.Time == letter.Time && found.Type == letter.Type ? found : null;
        }
        catch (DaybookException e) when (e.Code == ErrorCode.Truncated)
        {
            return null;
        }
    }

    /// <summary>What becomes of a letter. The default leaves it alone.</summary>
    /// <param name="IsDeleted">Whether it goes.</param>
    /// <param name="Kept">The letter, if it stays and may be edited.</param>
    /// <param name="Event">What replaces its copy of the event; null for nothing.</param>
    private readonly record struct Fate(bool IsDeleted, LetterRecord? Kept = null, RecordedEvent? Event = null);
}
