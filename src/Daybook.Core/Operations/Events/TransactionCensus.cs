using Daybook.Core.Log;
using Daybook.Files;

namespace Daybook.Core.Operations;

/// <summary>Counts the events of each transaction across partitions. Owners number their transactions, so neighbors share a block.
/// </summary>
/// <param name="withCopies">Whether copies of tagged events and claims count.</param>
internal sealed class TransactionCensus(bool withCopies) : IDisposable
{
    private const int BlockBits = 10;
    private const int BlocksInMemory = 2048;

    private readonly TemporaryBlocks<(int? Coordinator, long Epoch, long Block), Tally> _blocks = new(1 << BlockBits, BlocksInMemory);
    private bool _mayLackRecords;

    /// <summary>False if records without the wanted events were skipped. A missing decision then does not mean that it was truncated.
    /// </summary>
    public bool SeesAllDecisions { get; init; } = true;

    public void Add(SharePage page)
    {
        _mayLackRecords |= page.MayLackRecords;
        foreach (var share in page.Shares.Where(share => share.Coordinator is not null))
        {
            ref var tally = ref TallyOf(share);
            tally.Events += share.Events + (withCopies ? share.Copies : 0);
            tally.Unseen += share.IsPrepared ? -1 : share.Participants ?? 0;
            tally.IsDecided |= share.Participants is not null;
            tally.LacksEvents |= share.LacksEvents;
        }
    }

    /// <summary>Gives a line its transaction, how many events that has left, and whether others may have expired or been truncated.
    /// </summary>
    /// <param name="line">The line.</param>
    /// <param name="share">The share of its record; null if that has its whole command.</param>
    /// <param name="inRecord">How many events the record has.</param>
    public EventJson WithTransaction(EventJson line, RecordShare? share, int inRecord)
    {
        var at = new Position(new PartitionId(line.Partition), new JournalOffset(line.Offset));
        if (share?.Coordinator is not { } coordinator)
            return line with { Transaction = at.ToString(), TransactionEvents = inRecord, LacksEvents = share is not null };
        var tally = TallyOf(share);
        return line with
        {
            Transaction = new TransactionId(new PartitionId(coordinator), new Epoch(share.Epoch), share.Number).ToString(),
            TransactionEvents = Math.Max(tally.Events, inRecord),
            LacksEvents = tally.LacksEvents || (SeesAllDecisions && !tally.IsDecided) || (_mayLackRecords && tally.Unseen != 0),
        };
    }

    public void Dispose() => _blocks.Dispose();

    private ref Tally TallyOf(RecordShare share)
    {
        var key = (share.Coordinator, share.Epoch, share.Number >> BlockBits);
        var block = _blocks.Get(key);
        return ref block[share.Number & ((1 << BlockBits) - 1)];
    }

    /// <summary><c>Unseen</c> counts the participants whose prepared records were not found.</summary>
    private record struct Tally(int Events, int Unseen, bool IsDecided, bool LacksEvents);
}
