using System.Text;
using System.Text.Json;
using Daybook.Core.Features;
using Daybook.Core.Log;
using Daybook.Core.Partition;
using Daybook.Jobs;

namespace Daybook.Outboxes;

/// <summary>Applies redactions and deletions of tenants to waiting rows, and then to the dead letters that rows turn into.</summary>
internal sealed class OutboxRemoval(Book book, BookOutboxes outboxes) : IDataPlace
{
    public async ValueTask EditAsync(PartitionOwner owner, IDataEditor editor, Job job, CancellationToken cancellationToken)
    {
        if (owner.Id != BookOutboxes.Lead)
            return;
        foreach (var (name, table) in outboxes.Tables)
        {
            await EditRowsAsync(table, editor, cancellationToken).ConfigureAwait(false);
            await outboxes.RelayOf(name).DrainAsync(cancellationToken).ConfigureAwait(false);
        }
        var store = new LetterStore(book.Storage.Value!.Coordinator);
        var letters = await store.ListAsync(cancellationToken).ConfigureAwait(false);
        foreach (var letter in letters.Where(each => each.Key.Reaction == OutboxLetters.Reaction))
            await EditLetterAsync(store, letter, editor, cancellationToken).ConfigureAwait(false);
    }

    private async ValueTask EditRowsAsync(IOutboxTable table, IDataEditor editor, CancellationToken cancellationToken)
    {
        for (var first = ""; first is not null;)
        {
            var (page, deleted) = (await OutboxPage.ReadAsync(table, first, cancellationToken).ConfigureAwait(false), new List<string>());
            foreach (var row in page.Rows)
            {
                var entry = OutboxEntry.Parse(row.Content);
                if (await EditAsync(entry, editor, cancellationToken).ConfigureAwait(false) is not { } edited)
                    deleted.Add(row.Key);
                else if (edited != entry)
                    await table.UpdateAsync(row with { Content = edited.ToJson() }, cancellationToken).ConfigureAwait(false);
            }
            if (deleted.Count > 0)
                await table.DeleteAsync(deleted, cancellationToken).ConfigureAwait(false);
            first = page.IsCut ? OutboxKey.Next(page.Rows[^1].Key) : null;
        }
    }

    /// <summary>The letters of a deleted tenant are left to the owners of their partitions, which delete them with all others.</summary>
    private async ValueTask EditLetterAsync(LetterStore store, LetterEntry listed, IDataEditor editor, CancellationToken cancellationToken)
    {
        if (await store.ReadAsync(listed.Key, cancellationToken).ConfigureAwait(false) is not { } letter
            || !letter.Stream.StartsWith(LetterRecord.OutboxPrefix, StringComparison.Ordinal))
            return;
        var recorded = await store.ReadEventAsync(listed.Key, letter, cancellationToken).ConfigureAwait(false);
        var entry = OutboxLetters.EntryOf(recorded);
        if (await EditAsync(entry, editor, cancellationToken).ConfigureAwait(false) is not { } edited)
            return;
        var quoted = await editor.EditAsync(new(entry.Stream), JsonTexts.Quote(letter.Error), cancellationToken).ConfigureAwait(false);
        var error = JsonElement.Parse(quoted).ToString();
        if (edited == entry && error == letter.Error)
            return;
        var parts = LetterContent.Split(recorded with { Data = Encoding.UTF8.GetBytes(edited.ToJson()) });
        await store.ReplaceAsync(listed, parts, _ => error, cancellationToken).ConfigureAwait(false);
    }

    /// <summary>As with a timer, the command must stay readable and go to the same aggregates. Members that decide this are kept.</summary>
    private async ValueTask<OutboxEntry?> EditAsync(OutboxEntry entry, IDataEditor editor, CancellationToken cancellationToken)
    {
        Job.Heartbeat();
        var body = await editor.EditAsync(new(entry.Stream), entry.Body, cancellationToken).ConfigureAwait(false);
        if (body is null || body == entry.Body)
            return body is null ? null : entry;
        if (await AggregatesOfAsync(entry, cancellationToken).ConfigureAwait(false) is not { } aggregates
            || await AggregatesOfAsync(entry with { Body = body }, cancellationToken).ConfigureAwait(false) == aggregates)
            return entry with { Body = body };
        foreach (var (index, masked) in MembersOf(body).Index())
        {
            var members = MembersOf(entry.Body).Select((member, at) => at == index ? masked : member);
            var candidate = entry with { Body = Encoding.UTF8.GetBytes($"{{{string.Join(',', members)}}}") };
            if (await AggregatesOfAsync(candidate, cancellationToken).ConfigureAwait(false) == aggregates)
                entry = candidate;
        }
        return entry;
    }

    private static IEnumerable<string> MembersOf(byte[] body) =>
        JsonElement.Parse(body) is { ValueKind: JsonValueKind.Object } json ? json.EnumerateObject().Select(each => each.ToString()) : [];

    /// <returns>Null if the command cannot be read.</returns>
    private async ValueTask<string?> AggregatesOfAsync(OutboxEntry entry, CancellationToken cancellationToken)
    {
        try
        {
            var command = await OutboxBodies.ReadAsync(book.Model, entry, cancellationToken).ConfigureAwait(false);
            var request = command.Unprepared(new(entry.Id), default);
            return string.Join('\n', (request.All ?? [request.First]).Select(target => target.Stream.Value));
        }
        catch (DaybookException e) when (!TransientErrors.Is(e))
        {
            return null;
        }
    }
}
