using System.Text;
using Daybook.Core.Common;
using Daybook.Core.Model;

namespace Daybook.Core.Log;

/// <summary>
/// Finds the tenants that a journal has records of outside their streams: outcomes without events, and notices in their scope.
/// No index has those, so it reads the records, each of them once. Safe for many threads.
/// </summary>
/// <param name="listedRecords">How many of the last records a listing reads.</param>
internal sealed class EventlessTenants(int listedRecords = 250_000)
{
    private volatile Known? _known;

    /// <param name="journal">The journal.</param>
    /// <param name="end">The offset after its last durable record.</param>
    /// <param name="readsAll">Whether it reads all records, and not only those of a listing.</param>
    /// <param name="cancellationToken">Stops reading.</param>
    public async ValueTask<IReadOnlySet<string>> FindAsync(
        JournalReader journal, JournalOffset end, bool readsAll, CancellationToken cancellationToken)
    {
        var from = readsAll ? default : new JournalOffset(Math.Max(0, end.Value - listedRecords));
        var known = _known is { } last && last.End <= end && last.End >= from ? last : new(from, from, []);
        var names = new HashSet<string>(known.Names, StringComparer.Ordinal);
        await ReadAsync(journal, from, known.From, names, cancellationToken).ConfigureAwait(false);
        await ReadAsync(journal, known.End, end, names, cancellationToken).ConfigureAwait(false);
        _known = new(from < known.From ? from : known.From, end, names);
        return names;
    }

    private static async ValueTask ReadAsync(
        JournalReader journal, JournalOffset from, JournalOffset end, HashSet<string> names, CancellationToken cancellationToken)
    {
        var manifest = journal.Manifest;
        foreach (var run in manifest.Commands?.Runs.Where(run => run.HasOutcomes && from < end && run.From < end && run.End > from) ?? [])
        {
            await foreach (var block in RunReader.Reporting(journal, run.Layout).ReadAllAsync(cancellationToken).ConfigureAwait(false))
                Add(block, names);
        }
        var cursor = new JournalCursor(journal, from < manifest.Start ? manifest.Start : from);
        await using var closing = cursor.ConfigureAwait(false);
        while (await cursor.ReadDurableAsync(end, cancellationToken).ConfigureAwait(false) is { } entry)
            Add(entry, names);
        if (cursor.Next < end)
            throw new DaybookException(
                ErrorCode.Unavailable, $"The journal has changed before offset {end} while its tenants were listed. Try again.");
    }

    private static void Add(RunBlock block, HashSet<string> names)
    {
        while (block.TryRead(out var item))
        {
            if (!item.Value.IsEmpty)
                Add(KeptOutcome.Read(item.Value.Span), names);
        }
    }

    private static void Add(JournalEntry entry, HashSet<string> names)
    {
        for (var cursor = entry.Records; cursor.MoveNext();)
            Add(cursor.Read(), names);
    }

    private static void Add(in JournalRecord record, HashSet<string> names)
    {
        if (!record.HasOutcome)
            return;
        var groups = record.Groups;
        var tenant = groups.Left == 0 ? record.Command.Header(TenantScope.Header) is [_, ..] scope ? Encoding.UTF8.GetString(scope) : null
            : IsScopedNotice(groups.Next()) ? record.Command.Metadata().Tenant
            : null;
        if (tenant is not null && TenantScope.IsName(tenant))
            names.Add(tenant);
    }

    private static bool IsScopedNotice(in EventGroup group)
    {
        var events = new RecordDecoder(group.Events);
        return EngineEvents.IsPartitionStream(group.Stream) && !group.HasExpired
            && EngineEvents.IsScopedNotice(StoredEvent.Read(ref events).Type);
    }

    private sealed record Known(JournalOffset From, JournalOffset End, HashSet<string> Names);
}
