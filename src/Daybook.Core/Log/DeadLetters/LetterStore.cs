using Daybook.Coordination;
using Daybook.Jobs;
using Daybook.Reactions;

namespace Daybook.Core.Log;

/// <summary>
/// The dead letters in the coordinator of a book. A letter exists while its own record does, which is therefore written after its parts
/// and deleted before them. Every write can be repeated after a failure.
/// </summary>
internal sealed class LetterStore(ICoordinator coordinator)
{
    /// <summary>The letters of all reactions, replayed ones included. Reads no record.</summary>
    public async ValueTask<List<LetterEntry>> ListAsync(CancellationToken cancellationToken) =>
        LetterEntry.In(await coordinator.ListAsync(BookKeys.DeadLetters, cancellationToken).ConfigureAwait(false));

    /// <summary>The letters of reactions that wait for an operator, ordered by reaction, stream and version.</summary>
    /// <param name="reaction">Whose letters; null for all.</param>
    /// <param name="cancellationToken">Stops reading.</param>
    public async ValueTask<IReadOnlyList<DeadLetter>> ReadPendingAsync(string? reaction, CancellationToken cancellationToken)
    {
        var letters = await ReadWaitingAsync(
            key => !key.IsOfSubscription && (reaction is null || key.Reaction == reaction), cancellationToken).ConfigureAwait(false);
        return [.. letters.Select(letter => letter.Describe())
            .OrderBy(each => each.Reaction, StringComparer.Ordinal).ThenBy(each => each.Stream).ThenBy(each => each.Version)];
    }

    /// <summary>Some of the letters that wait for an operator, in any order.</summary>
    public async ValueTask<List<LetterRecord>> ReadWaitingAsync(Func<LetterKey, bool> isWanted, CancellationToken cancellationToken)
    {
        var letters = new List<LetterRecord>();
        foreach (var entry in await ListAsync(cancellationToken).ConfigureAwait(false))
        {
            if (entry.IsPending && isWanted(entry.Key)
                && await ReadAsync(entry.Key, cancellationToken).ConfigureAwait(false) is { } letter)
                letters.Add(letter);
        }
        return letters;
    }

    /// <returns>Null if there is no such letter.</returns>
    public async ValueTask<LetterRecord?> ReadAsync(LetterKey key, CancellationToken cancellationToken) =>
        await ReadRecordAsync(key.Head, cancellationToken).ConfigureAwait(false) is { } record ? LetterRecord.Parse(record) : null;

    /// <exception cref="DaybookException"><see cref="ErrorCode.Corrupted"/>: a part is missing or damaged.</exception>
    public async ValueTask<RecordedEvent> ReadEventAsync(LetterKey key, LetterRecord letter, CancellationToken cancellationToken)
    {
        List<string> parts = [letter.Content];
        for (var number = 1; number < letter.Parts; number++)
        {
            parts.Add(LetterPart.ContentOf(await ReadRecordAsync(key.Part(number), cancellationToken).ConfigureAwait(false)
                ?? throw VersionedRecord.Damaged(key.Head, $"Part {number} of its event is missing.")));
        }
        return LetterContent.Join(key, letter, parts);
    }

    /// <summary>Writes those records of a letter that do not exist yet.</summary>
    public async ValueTask CreateAsync(LetterKey key, LetterRecord letter, IReadOnlyList<string> parts, CancellationToken cancellationToken)
    {
        for (var number = 1; number < parts.Count; number++)
            await coordinator.TryWriteAsync(key.Part(number), LetterPart.ToBytes(parts[number]), null, cancellationToken)
                .ConfigureAwait(false);
        await coordinator.TryWriteAsync(key.Head, letter.ToBytes(), null, cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Records a failed replay, unless the letter is gone.</summary>
    public ValueTask RecordFailureAsync(LetterKey key, LetterFailure failure, CancellationToken cancellationToken) => ChangeAsync(
        key, letter => letter with { Attempts = failure.Attempts, FailedAt = failure.At, Error = failure.Error, Unfinished = null },
        cancellationToken);

    /// <summary>Changes a letter's own record, unless it is gone.</summary>
    public async ValueTask ChangeAsync(LetterKey key, Func<LetterRecord, LetterRecord> change, CancellationToken cancellationToken)
    {
        if (await ReadRecordAsync(key.Head, cancellationToken).ConfigureAwait(false) is { } record)
            await ReplaceAsync(key.Head, record, change(LetterRecord.Parse(record)).ToBytes(), cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Replaces the copy of the event and the error of a letter, unless it is gone. Only records that differ are written.
    /// </summary>
    public async ValueTask ReplaceAsync(
        LetterEntry entry, IReadOnlyList<string> parts, Func<string, string> error, CancellationToken cancellationToken)
    {
        var key = entry.Key;
        if (await ReadRecordAsync(key.Head, cancellationToken).ConfigureAwait(false) is not { } head)
            return;
        for (var number = 1; number < parts.Count; number++)
        {
            var part = await ReadRecordAsync(key.Part(number), cancellationToken).ConfigureAwait(false);
            await ReplaceAsync(key.Part(number), part, LetterPart.ToBytes(parts[number]), cancellationToken).ConfigureAwait(false);
        }
        var letter = LetterRecord.Parse(head);
        letter = letter with { Parts = parts.Count, Content = parts[0], Error = error(letter.Error) };
        await ReplaceAsync(key.Head, head, letter.ToBytes(), cancellationToken).ConfigureAwait(false);
        foreach (var surplus in Enumerable.Range(parts.Count, entry.Records.Count).Select(key.Part).Intersect(entry.Records))
        {
            if (await ReadRecordAsync(surplus, cancellationToken).ConfigureAwait(false) is { } record)
                await coordinator.DeleteAsync(surplus, record.Version, cancellationToken).ConfigureAwait(false);
        }
    }

    /// <summary>Ends a letter, but keeps its records for a restore to a time before the replay.</summary>
    public async ValueTask MarkReplayedAsync(LetterKey key, DateTimeOffset at, CancellationToken cancellationToken) =>
        await coordinator.TryWriteAsync(key.Replayed(at), LetterPart.ToBytes(""), null, cancellationToken).ConfigureAwait(false);

    public async ValueTask DeleteAsync(LetterEntry entry, CancellationToken cancellationToken)
    {
        foreach (var key in entry.Records.OrderBy(key => key != entry.Key.Head))
        {
            if (await ReadRecordAsync(key, cancellationToken).ConfigureAwait(false) is { } record)
                await coordinator.DeleteAsync(key, record.Version, cancellationToken).ConfigureAwait(false);
        }
    }

    /// <summary>Jobs go through any number of letters, so each read is a heartbeat.</summary>
    private ValueTask<CoordinationRecord?> ReadRecordAsync(string key, CancellationToken cancellationToken)
    {
        Job.Heartbeat();
        return coordinator.ReadAsync(key, cancellationToken);
    }

    private async ValueTask ReplaceAsync(string key, CoordinationRecord? record, byte[] value, CancellationToken cancellationToken)
    {
        if (record?.Value.Span.SequenceEqual(value) != true)
            await SettledWrite.WriteAsync(coordinator, key, value, record?.Version, cancellationToken).ConfigureAwait(false);
    }
}
