using System.Text;
using Daybook.Core.Log;
using Daybook.Outboxes;

namespace Daybook.Core.Features;

/// <summary>The dry run of a removal. It edits each row and dead letter in memory, and searches the result for old values.</summary>
internal sealed class OutboxSurvey(OutboxRemoval removal, IDataSurvey survey)
{
    /// <summary>The rows come first, because they turn into letters.</summary>
    public async ValueTask RunAsync(BookOutboxes outboxes, LetterStore store, CancellationToken cancellationToken)
    {
        (await outboxes.DescribeMissingAsync(cancellationToken).ConfigureAwait(false)).ForEach(survey.Remains);
        foreach (var (name, table) in outboxes.Tables)
        {
            try
            {
                await SearchRowsAsync(table, cancellationToken).ConfigureAwait(false);
            }
            catch (Exception e) when (e is not DaybookException && !cancellationToken.IsCancellationRequested)
            {
                survey.Remains($"The outbox '{name}' could not be searched ({e.GetType().Name}). Check its database first.");
            }
        }
        var letters = await store.ListAsync(cancellationToken).ConfigureAwait(false);
        foreach (var letter in letters.Where(each => each.Key.Reaction == OutboxLetters.Reaction))
            await SearchLetterAsync(store, letter, cancellationToken).ConfigureAwait(false);
    }

    private async ValueTask SearchRowsAsync(IOutboxTable table, CancellationToken cancellationToken)
    {
        await foreach (var rows in OutboxPage.ReadAllAsync(table, cancellationToken).ConfigureAwait(false))
        {
            foreach (var row in rows.DistinctBy(each => each.Key))
            {
                var name = $"The outbox row '{row.Key}'";
                try
                {
                    var entry = OutboxEntry.Parse(row.Content);
                    if (await removal.IsForeignAsync(entry, cancellationToken).ConfigureAwait(false))
                        survey.Remains($"{name} belongs to another book, and was not searched.");
                    else
                        await ExamineAsync(entry, "", "Commands in the outbox", name, cancellationToken).ConfigureAwait(false);
                }
                catch (DaybookException e) when (e.Code is ErrorCode.Corrupted or ErrorCode.NewerFormat)
                {
                    survey.Remains($"{name} could not be searched. {e.Message}");
                }
            }
        }
    }

    private async ValueTask SearchLetterAsync(LetterStore store, LetterEntry listed, CancellationToken cancellationToken)
    {
        if (await store.ReadAsync(listed.Key, cancellationToken).ConfigureAwait(false) is not { } letter
            || !letter.Stream.StartsWith(LetterRecord.OutboxPrefix, StringComparison.Ordinal))
            return;
        var name = $"The {(listed.IsPending ? "" : "replayed ")}dead letter of version {letter.Version} of '{letter.Stream}'";
        try
        {
            var entry = OutboxLetters.EntryOf(await store.ReadEventAsync(listed.Key, letter, cancellationToken).ConfigureAwait(false));
            await ExamineAsync(entry, letter.Error, "Dead letters of the outbox", name, cancellationToken).ConfigureAwait(false);
        }
        catch (DaybookException e) when (e.Code is ErrorCode.Corrupted or ErrorCode.NewerFormat)
        {
            survey.Remains($"{name} could not be searched. {e.Message}");
        }
    }

    private async ValueTask ExamineAsync(OutboxEntry entry, string error, string kind, string name, CancellationToken cancellationToken)
    {
        var stream = new StreamId(entry.Stream);
        if (await removal.EditAsync(entry, survey.Editor, cancellationToken).ConfigureAwait(false) is not { } edited)
        {
            if (error.Length == 0 || survey.Editor.Scope.Kind != RemovalKind.Tenant) // its letters are counted with all others
                survey.Changes(kind);
            return;
        }
        var kept = await OutboxRemoval.EditErrorAsync(entry, error, survey.Editor, cancellationToken).ConfigureAwait(false);
        var masked = JsonTexts.Quote(kept);
        if (kept != error || !Enumerable.SequenceEqual(edited.Body, entry.Body))
            survey.Changes(survey.Editor.Scope.Kind == RemovalKind.Redaction ? kind : ErasedErrors.Kind);
        var metadata = Encoding.UTF8.GetBytes((edited with { Body = "{}"u8.ToArray() }).ToJson());
        if (await survey.HasOldValueAsync(stream, edited.Body, cancellationToken).ConfigureAwait(false))
            survey.Remains($"{name} has an old value in its command.");
        if (await survey.HasOldValueAsync(stream, metadata, cancellationToken).ConfigureAwait(false))
            survey.Remains($"{name} has an old value in its metadata.");
        if (await survey.HasOldValueAsync(stream, masked, cancellationToken).ConfigureAwait(false))
            survey.Remains($"{name} has an old value in its error.");
    }
}
