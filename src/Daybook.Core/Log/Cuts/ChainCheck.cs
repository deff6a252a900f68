using System.Text;
using Daybook.Core.Common;

namespace Daybook.Core.Log;

/// <summary>
/// Verifies what readers assume of each stream in a journal: commits continue its versions and point to its last record, and it gets no
/// snapshot while a transaction is prepared on it. Truncation keeps a snapshot, and expects all later events to be stored after it.
/// </summary>
internal sealed class ChainCheck
{
    private readonly Dictionary<string, StreamMark> _streams = new(StringComparer.Ordinal);
    private readonly Dictionary<TransactionId, Link[]> _prepared = [];

    /// <summary>The first rule that the entries so far have broken; null if none.</summary>
    public string? Violation { get; private set; }

    /// <summary>Checks the next entry. The first must be the journal's first.</summary>
    public void Add(JournalEntry entry)
    {
        for (var cursor = entry.Records; cursor.MoveNext();)
            Add(cursor.Read(), new Location(entry.Ledger, entry.Entry, cursor.Start));
    }

    private void Add(in JournalRecord record, Location at)
    {
        if (record.IsAccepted)
            Commit(LinksOf(record.Groups), [], at);
        else if (record.IsSnapshot)
            RequireNonePrepared(Encoding.UTF8.GetString(record.Snapshot.Stream), at);
        else if (record.Step == TransactionStep.Prepared)
            _prepared[record.Transaction] = LinksOf(record.Groups);
        else if (record.Step == TransactionStep.Aborted)
            _prepared.Remove(record.Transaction);
        else if (record.Step == TransactionStep.Committed && _prepared.Remove(record.Transaction, out var links))
            Commit(links, record.Previous(), at);
    }

    private void Commit(Link[] links, Location[] previous, Location at)
    {
        foreach (var (i, link) in links.Index())
        {
            var expected = _streams.GetValueOrDefault(link.Stream);
            var index = previous.Length > links.Length ? link.Index ?? int.MaxValue : i;
            var stated = index < previous.Length ? link.Before with { At = previous[index] } : link.Before;
            if (stated != expected)
                Violation ??= $"the record at {at} continues stream '{link.Stream}' from {stated}, but the stream ends with {expected}.";
            _streams[link.Stream] = new StreamMark(at, link.LastVersion);
        }
    }

    private void RequireNonePrepared(string stream, Location at)
    {
        if (_prepared.Values.Any(links => links.Any(link => link.Stream == stream)))
            Violation ??= $"the snapshot at {at} was written while a transaction was prepared on stream '{stream}'.";
    }

    private static Link[] LinksOf(EventGroups groups)
    {
        var links = new Link[groups.Left];
        for (var i = 0; i < links.Length; i++)
        {
            var group = groups.Next();
            links[i] = new Link(
                Encoding.UTF8.GetString(group.Stream), new(group.Previous, group.FirstVersion - 1), group.LastVersion, group.Link);
        }
        return links;
    }

    private readonly record struct Link(string Stream, StreamMark Before, long LastVersion, int? Index);
}
