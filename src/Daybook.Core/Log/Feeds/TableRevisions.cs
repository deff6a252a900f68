using Daybook.Projections;

namespace Daybook.Core.Log;

/// <summary>
/// One pass that makes the rows of a partition, in one build of the events table, equal to the journal. It compares the build's marks with
/// the manifest, and reads only the ledgers that differ. A mark changes after its rows, so an interrupted pass is simply repeated.
/// </summary>
/// <param name="table">The rows.</param>
/// <param name="journal">A reader with a whole manifest that does not change.</param>
/// <param name="head">The end of the journal under that manifest. The build has applied everything before it.</param>
/// <param name="epoch">The epoch of the partition's owner.</param>
/// <param name="pace">Leaves time to others.</param>
internal sealed class TableRevisions(
    IEventRows table, JournalReader journal, Position head, Epoch epoch, Func<CancellationToken, ValueTask> pace)
{
    private const int RecordsAtOnce = 2048;

    private ILookup<string, TableMark> _marks = null!;
    private TableMark[] _revision = [];

    /// <summary>Makes the row of an event; null for one that is not in the table.</summary>
    public required Func<RecordedEvent, EventRow?> RowOf { get; init; }

    /// <summary>Whether the rows of a <see cref="TableMark.OfType"/> mark may show members that are omitted now.</summary>
    public required Func<TableMark, bool> IsExposed { get; init; }

    /// <summary>Whether it has written anything.</summary>
    public bool HasRevised { get; private set; }

    private JournalManifest Manifest => journal.Manifest;

    /// <summary>A text that changes whenever a ledger is truncated or rewritten.</summary>
    public static string ChainOf(JournalManifest manifest) =>
        $"{manifest.Start} {string.Join(' ', (manifest.Earlier ?? []).Select(part => part.Name))} " +
        string.Join(' ', manifest.Recent.Where(link => link.Rewritten is not null).Select(link => link.Stored));

    public async ValueTask RunAsync(CancellationToken cancellationToken)
    {
        var (marks, first) = await table.ReadAsync(head.Partition, cancellationToken).ConfigureAwait(false);
        _marks = marks.ToLookup(mark => mark.Kind, StringComparer.Ordinal);
        _revision = [.. _marks[TableMark.OfRevision]];
        var late = _marks[TableMark.OfLateCommit].Where(mark => mark.NameAsNumber < head.Offset.Value).ToLookup(mark => mark.ValueAsNumber);
        await FollowTruncationAsync(first ?? Manifest.Start, late, cancellationToken).ConfigureAwait(false);
        await FollowRewritesAsync(late, cancellationToken).ConfigureAwait(false);
        await FollowOmissionsAsync(cancellationToken).ConfigureAwait(false);
    }

    private async ValueTask FollowTruncationAsync(JournalOffset first, ILookup<long, TableMark> late, CancellationToken cancellationToken)
    {
        await ReplaceAsync(first, Manifest.Start, cancellationToken).ConfigureAwait(false);
        var kept = Manifest.Ledgers.Select(link => link.Id.Value).ToHashSet();
        var cut = late.Where(commits => !kept.Contains(commits.Key)).SelectMany(commits => commits).ToList();
        await ReplaceAsync(cut.Where(mark => mark.NameAsNumber >= Manifest.Start.Value), cancellationToken).ConfigureAwait(false);
        cut.AddRange(_marks[TableMark.OfLedger].Where(mark => !kept.Contains(mark.NameAsNumber)));
        if (cut.Count > 0)
            await MarkAsync(cut, [], cancellationToken).ConfigureAwait(false);
    }

    private async ValueTask FollowRewritesAsync(ILookup<long, TableMark> late, CancellationToken cancellationToken)
    {
        var (links, known) = (Manifest.Ledgers, _marks[TableMark.OfLedger].ToLookup(mark => mark.NameAsNumber));
        for (var i = 0; i < links.Count; i++)
        {
            var (id, end) = (links[i].Id.Value, i + 1 < links.Count ? links[i + 1].First : head.Offset);
            TableMark[] now = links[i].Rewritten is { } rewritten ? [TableMark.Of(TableMark.OfLedger, id, rewritten.Value)] : [];
            if (known[id].SequenceEqual(now))
                continue;
            await ReplaceAsync(links[i].First, end, cancellationToken).ConfigureAwait(false);
            await ReplaceAsync(late[id], cancellationToken).ConfigureAwait(false);
            await MarkAsync(known[id], now, cancellationToken).ConfigureAwait(false);
        }
    }

    /// <summary>A release may omit members that existing rows show.</summary>
    private async ValueTask FollowOmissionsAsync(CancellationToken cancellationToken)
    {
        var exposed = _marks[TableMark.OfType].Where(IsExposed).ToList();
        if (exposed.Count == 0)
            return;
        await ReplaceAsync(Manifest.Start, head.Offset, cancellationToken).ConfigureAwait(false);
        await MarkAsync(exposed, [], cancellationToken).ConfigureAwait(false);
    }

    private async ValueTask ReplaceAsync(IEnumerable<TableMark> lateCommits, CancellationToken cancellationToken)
    {
        foreach (var offset in lateCommits.Select(mark => new JournalOffset(mark.NameAsNumber)))
            await ReplaceAsync(offset, offset.Plus(1), cancellationToken).ConfigureAwait(false);
    }

    /// <summary>The range lies either before the start of the journal or after it.</summary>
    private async ValueTask ReplaceAsync(JournalOffset from, JournalOffset end, CancellationToken cancellationToken)
    {
        var cursor = new FeedCursor(head.Partition, journal, from);
        await using var closing = cursor.ConfigureAwait(false);
        while (from < end)
        {
            var batch = from < Manifest.Start ? new FeedBatch(from, from.Plus(RecordsAtOnce), [])
                : await cursor.ReadDurableAsync(each => each.ReadAsync(end, RecordsAtOnce, cancellationToken), cancellationToken)
                    .ConfigureAwait(false);
            using var grant = journal.Holder?.Take(EventWeight.Of(batch), 0);
            var to = batch.Next < end ? batch.Next : end;
            List<EventRow> rows = [.. batch.Events.Where(e => e.Position.Offset < to).Select(RowOf).OfType<EventRow>()];
            await ReviseAsync((from, to, rows), [], TableMark.Of(rows), cancellationToken).ConfigureAwait(false);
            from = to;
        }
    }

    private ValueTask MarkAsync(IEnumerable<TableMark> removed, IEnumerable<TableMark> added, CancellationToken cancellationToken) =>
        ReviseAsync((default, default, []), removed, added, cancellationToken);

    private async ValueTask ReviseAsync(
        (JournalOffset From, JournalOffset To, List<EventRow> Rows) range, IEnumerable<TableMark> removed, IEnumerable<TableMark> added,
        CancellationToken cancellationToken)
    {
        var next = TableMark.Of(TableMark.OfRevision, 0, _revision.Sum(mark => mark.ValueAsNumber) + 1);
        var revision = new TableRevision(head.Partition, epoch, range.From, range.To, range.Rows)
        {
            Removed = [.. _revision, .. removed],
            Added = [next, .. added],
        };
        HasRevised = true;
        await table.ReviseAsync(revision, cancellationToken).ConfigureAwait(false);
        _revision = [next];
        await pace(cancellationToken).ConfigureAwait(false);
    }
}
