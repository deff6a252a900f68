using Daybook.Ledgers;

namespace Daybook.Core.Log;

/// <summary>Packs consecutive ranges into the blocks of a <see cref="SummaryLedger"/>.</summary>
/// <param name="writer">The ledger.</param>
/// <param name="epoch">The owner that writes it.</param>
/// <param name="blockRanges">The most ranges in a block.</param>
internal sealed class SummaryWriter(ILedgerWriter writer, Epoch epoch, int blockRanges)
{
    /// <summary>A key takes three bytes at most.</summary>
    private const int EnoughKeys = 16_384;

    private readonly List<RangeSummary> _block = [];
    private int _keys;

    /// <summary>What has been added; null before the first range.</summary>
    public SummaryLedger? Written { get; private set; }

    public async ValueTask AddAsync(IEnumerable<RangeSummary> ranges, CancellationToken cancellationToken)
    {
        foreach (var range in ranges)
        {
            if (Written?.End is { } end && end != range.From)
                throw new InvalidOperationException($"A summary from offset {range.From} cannot follow one that ends at {end}.");
            Written = new SummaryLedger(writer.Id, Written?.From ?? range.From, range.End);
            _block.Add(range);
            if ((_keys += range.Keys.Count) >= EnoughKeys || _block.Count == blockRanges)
                await WriteBlockAsync(cancellationToken).ConfigureAwait(false);
        }
    }

    public async ValueTask CloseAsync(CancellationToken cancellationToken)
    {
        if (_block.Count > 0)
            await WriteBlockAsync(cancellationToken).ConfigureAwait(false);
        await writer.CloseAsync(cancellationToken).ConfigureAwait(false);
    }

    private async ValueTask WriteBlockAsync(CancellationToken cancellationToken)
    {
        var (ranges, tenants) = (SummaryBlock.WriteRanges(epoch, _block), SummaryBlock.WriteTenants(epoch, _block));
        _block.Clear();
        _keys = 0;
        await Task.WhenAll(writer.AppendAsync(ranges), writer.AppendAsync(tenants)).ConfigureAwait(false);
        cancellationToken.ThrowIfCancellationRequested();
    }
}
