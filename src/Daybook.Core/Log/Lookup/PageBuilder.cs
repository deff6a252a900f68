namespace Daybook.Core.Log;

/// <summary>Collects the newest matches of a search, within a count and a size. Records may be offered in any order.</summary>
internal sealed class PageBuilder(PartitionId partition, CommandSearch search)
{
    private const int MostBytes = 2 << 20;

    private readonly CommandMatcher _matcher = new(search);
    private readonly PriorityQueue<(LoggedCommand Command, int Bytes), long> _found = new();
    private long _bytes;
    private long _read;
    private long _dropped = -1; // the newest offset that did not fit

    public RangeFilter? Filter => _matcher.Filter;

    /// <summary>Offers the records of an entry that are between two offsets.</summary>
    public void Offer(in JournalEntry entry, JournalOffset from, JournalOffset end)
    {
        var offset = entry.Frame.First;
        for (var cursor = entry.Records; offset < end && cursor.MoveNext(); offset = offset.Plus(1))
        {
            if (offset >= from)
                Offer(offset, cursor.Read(), entry.Data[cursor.BodyStart..], cursor.Body.Length);
        }
    }

    /// <summary>Offers the kept outcomes in a block of a run that are between two offsets.</summary>
    public void Offer(RunBlock block, CommandRun run, JournalOffset from, JournalOffset end)
    {
        while (block.TryRead(out var item))
        {
            if (!item.Value.IsEmpty && run.Includes(item.Offset) && item.Offset >= from && item.Offset < end)
                Offer(item.Offset, KeptOutcome.Read(item.Value.Span), default, item.Value.Length);
        }
    }

    /// <param name="next">Where the next page ends if all matches fit into this one; null if there is none.</param>
    public CommandPage Build(JournalOffset? next) => new(
        [.. _found.UnorderedItems.OrderByDescending(each => each.Priority).Select(each => each.Element.Command)],
        _dropped >= 0 ? new JournalOffset(_dropped + 1) : next)
    {
        Read = _read, HasUnattributed = _matcher.HasUnattributed,
    };

    private void Offer(JournalOffset offset, in JournalRecord record, ReadOnlyMemory<byte> body, int bytes)
    {
        _read++;
        if (offset.Value <= _dropped || !_matcher.Matches(record))
            return;
        _found.Enqueue((LoggedCommand.Of(new Position(partition, offset), record, body), bytes), offset.Value);
        _bytes += bytes;
        while (_found.Count > 1 && (_found.Count > search.Most || _bytes > MostBytes) && _found.TryDequeue(out var oldest, out _dropped))
            _bytes -= oldest.Bytes;
    }
}
