using System.Text;
using System.Text.Json;
using Daybook.Core.Log;
using Daybook.Core.Partition;
using Daybook.Jobs;
using Daybook.Outboxes;

namespace Daybook.Core.Features;

/// <summary>Applies removals to waiting rows, and then to the dead letters that rows turn into. Personal data in a command is encrypted, so
/// forgetting changes only errors.</summary>
internal sealed class OutboxRemoval(Book book, BookOutboxes outboxes) : IDataPlace
{
    public async ValueTask EditAsync(PartitionOwner owner, IDataEditor editor, CancellationToken cancellationToken)
    {
        if (owner.Id != BookOutboxes.Lead)
            return;
        if (editor.Scope.Kind != RemovalKind.Forgetting)
            await EditTablesAsync(editor, cancellationToken).ConfigureAwait(false);
        if (editor.Scope.Kind == RemovalKind.Tenant)
            return; // the owners of the letters' partitions delete them with all others
        var store = new LetterStore(book.Storage.Value!.Coordinator);
        var letters = await store.ListAsync(cancellationToken).ConfigureAwait(false);
        foreach (var letter in letters.Where(each => each.Key.Reaction == OutboxLetters.Reaction))
            await EditLetterAsync(store, letter, editor, cancellationToken).ConfigureAwait(false);
    }

    public ValueTask SurveyAsync(PartitionOwner owner, IDataSurvey survey, CancellationToken cancellationToken) =>
        owner.Id == BookOutboxes.Lead
            ? new OutboxSurvey(this, survey).RunAsync(outboxes, new LetterStore(book.Storage.Value!.Coordinator), cancellationToken)
            : default;

    /// <summary>The rows of another book are not this one's to change.</summary>
    public ValueTask<bool> IsForeignAsync(OutboxEntry entry, CancellationToken cancellationToken) =>
        outboxes.Books.IsForeignAsync(entry, cancellationToken);

    /// <summary>The error of a rejection has only its reason, which no forgetting or deletion changes.</summary>
    public static async ValueTask<string> EditErrorAsync(OutboxEntry entry, string error, IDataEditor editor, CancellationToken token) =>
        editor.Scope.Kind == RemovalKind.Redaction
            ? JsonElement.Parse(await editor.EditAsync(new StreamId(entry.Stream), JsonTexts.Quote(error), token).ConfigureAwait(false))
                .ToString()
            : entry.Rejection is null && error.Length > 0 ? editor.EditError(new StreamId(entry.Stream), 0, error) : error;

    private async ValueTask EditTablesAsync(IDataEditor editor, CancellationToken cancellationToken)
    {
        if (!editor.Scope.Force && await outboxes.DescribeMissingAsync(cancellationToken).ConfigureAwait(false) is [var missing, ..])
            throw new DaybookException(ErrorCode.Unavailable, missing);
        foreach (var (name, table) in outboxes.Tables)
        {
            try
            {
                await EditRowsAsync(table, editor, cancellationToken).ConfigureAwait(false);
                await outboxes.RelayOf(name).DrainAsync(cancellationToken).ConfigureAwait(false);
            }
            catch (Exception e) when (editor.Scope.Force && e is not DaybookException && !cancellationToken.IsCancellationRequested)
            {
                // The search after a forced removal names the table, or the rows that are left.
            }
        }
    }

    private async ValueTask EditRowsAsync(IOutboxTable table, IDataEditor editor, CancellationToken cancellationToken)
    {
        await foreach (var rows in OutboxPage.ReadAllAsync(table, cancellationToken).ConfigureAwait(false))
        {
            var deleted = new List<string>();
            foreach (var row in rows)
            {
                if (Parse(row, editor) is not { } entry || await IsForeignAsync(entry, cancellationToken).ConfigureAwait(false))
                    continue;
                var edited = await EditAsync(entry, editor, cancellationToken).ConfigureAwait(false);
                if (edited == entry)
                    continue;
                RequireOriginal(row);
                if (edited is null)
                    deleted.Add(row.Key);
                else
                    await table.UpdateAsync(row with { Content = edited.ToJson() }, cancellationToken).ConfigureAwait(false);
            }
            if (deleted.Count > 0)
                await table.DeleteAsync(deleted, cancellationToken).ConfigureAwait(false);
        }
    }

    private void RequireOriginal(OutboxRow row)
    {
        if (book.Engine.Progress.Switch.IsOff)
            throw new DaybookException(ErrorCode.InvalidArgument,
                $"This copy of a book does not change the outbox row '{row.Key}', which may belong to the original. Make sure that no " +
                "other book uses its outbox table. Then delete the row, or run 'daybook side-effects on'.");
    }

    /// <returns>Null for an unreadable row that the deletion of a tenant does not concern, or a forced removal passes.</returns>
    private OutboxEntry? Parse(OutboxRow row, IDataEditor editor)
    {
        try
        {
            return OutboxEntry.Parse(row.Content);
        }
        catch (DaybookException e)
        {
            var tenants = book.Client.Models.Tenants;
            if (editor.Scope.Force || (editor.Scope.Kind == RemovalKind.Tenant
                && !tenants.Names.Any(name => tenants.IsDeleted(name) && row.Content.Contains(name, StringComparison.Ordinal))))
                return null;
            throw new DaybookException(e.Code, $"The row '{row.Key}' cannot be read. {e.Message}", e);
        }
    }

    private async ValueTask EditLetterAsync(LetterStore store, LetterEntry listed, IDataEditor editor, CancellationToken cancellationToken)
    {
        var rewrite = new LetterRewrite(book.Storage.Value!.Coordinator, listed);
        await rewrite.RecoverAsync(cancellationToken).ConfigureAwait(false);
        if (await store.ReadAsync(listed.Key, cancellationToken).ConfigureAwait(false) is not { } letter
            || !letter.Stream.StartsWith(LetterRecord.OutboxPrefix, StringComparison.Ordinal))
            return;
        var recorded = await store.ReadEventAsync(listed.Key, letter, cancellationToken).ConfigureAwait(false);
        var entry = OutboxLetters.EntryOf(recorded);
        if (await EditAsync(entry, editor, cancellationToken).ConfigureAwait(false) is not { } edited)
        {
            await book.LocalLetters.Index.UseAsync(listed.Key.PartitionIn(book.Client.Partitions.Map),
                letters => letters.DeleteAsync(listed, cancellationToken), cancellationToken).ConfigureAwait(false);
            return;
        }
        var error = await EditErrorAsync(entry, letter.Error, editor, cancellationToken).ConfigureAwait(false);
        if (edited == entry && error == letter.Error)
            return;
        var parts = LetterContent.Split(recorded with { Data = Encoding.UTF8.GetBytes(edited.ToJson()) });
        await rewrite.ReplaceAsync(parts, error, cancellationToken).ConfigureAwait(false);
    }

    /// <summary>As with a timer, a command changes only if it names a redacted stream. It must stay readable and go to the same
    /// aggregates, so members that decide this are kept.</summary>
    /// <returns>Null if it needs a deleted aggregate.</returns>
    public async ValueTask<OutboxEntry?> EditAsync(OutboxEntry entry, IDataEditor editor, CancellationToken cancellationToken)
    {
        Job.Heartbeat();
        if (editor.Scope.Kind != RemovalKind.Redaction)
            return await NeedsDeletedAsync(entry, editor, cancellationToken).ConfigureAwait(false) ? null : entry;
        var streams = await OutboxTargets.OfAsync(book.Client, entry, cancellationToken).ConfigureAwait(false);
        var redacted = Array.Find<string>(streams ?? [entry.Stream], editor.IsStale);
        var body = await editor.EditAsync(new StreamId(redacted ?? entry.Stream), entry.Body, cancellationToken).ConfigureAwait(false);
        if (body is null || body == entry.Body || redacted is null)
            return body is null ? null : entry;
        if (streams is null || await NamesAsync(entry with { Body = body }, streams, cancellationToken).ConfigureAwait(false))
            return entry with { Body = body };
        foreach (var (index, masked) in MembersOf(body).Index())
        {
            var members = MembersOf(entry.Body).Select((member, at) => at == index ? masked : member);
            var candidate = entry with { Body = Encoding.UTF8.GetBytes($"{{{string.Join(',', members)}}}") };
            if (await NamesAsync(candidate, streams, cancellationToken).ConfigureAwait(false))
                entry = candidate;
        }
        return entry;
    }

    private async ValueTask<bool> NeedsDeletedAsync(OutboxEntry entry, IDataEditor editor, CancellationToken cancellationToken) =>
        editor.Deletes(new StreamId(entry.Stream)) || (editor.Scope.Kind == RemovalKind.Deletion
            && await OutboxTargets.RequestOfAsync(book.Client, entry, cancellationToken).ConfigureAwait(false) is { } request
            && TimerTargets.NeededBy(request).Any(editor.Deletes));

    private static IEnumerable<string> MembersOf(byte[] body) =>
        JsonElement.Parse(body) is { ValueKind: JsonValueKind.Object } json ? json.EnumerateObject().Select(each => each.ToString()) : [];

    private async ValueTask<bool> NamesAsync(OutboxEntry entry, string[] streams, CancellationToken cancellationToken) =>
        await OutboxTargets.OfAsync(book.Client, entry, cancellationToken).ConfigureAwait(false) is { } named
        && Enumerable.SequenceEqual(named, streams);
}
