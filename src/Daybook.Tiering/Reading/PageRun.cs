using Daybook.Tiering.Copies;

namespace Daybook.Tiering.Reading;

/// <summary>Pages of a ledger one after the other, fetched in blocks of a megabyte.
/// The next ones are on their way while one is read.</summary>
internal sealed class PageRun(LedgerPages pages, LedgerId ledger, LedgerCopy copy, PageIndex index, int first, int last,
    CancellationToken cancellationToken)
{
    private const int BlockPages = 16;

    /// <summary>How many blocks are on their way; a service answers each in its own time.</summary>
    private const int Ahead = 4;

    private readonly bool _isReplay = last - first >= BlockPages;
    private byte[][] _block = [];
    private readonly Queue<Task<byte[][]>> _next = new(Ahead);
    private int _fetched = first;
    private int _at;

    public async ValueTask<byte[]> NextAsync()
    {
        if (_at == _block.Length)
        {
            while (_next.Count < Ahead && _fetched <= last)
                _next.Enqueue(FetchAsync());
            if (_next.Count == 0)
                throw CopiedLedgerReader.Damaged(ledger);
            (_block, _at) = (await _next.Dequeue().ConfigureAwait(false), 0);
        }
        return _block[_at++];
    }

    /// <summary>Blocks begin at the same places for every reader, so that readers share them; none lies in two objects.</summary>
    private Task<byte[][]> FetchAsync()
    {
        var (from, count) = (_fetched, Math.Min(BlockPages - (_fetched % BlockPages), last - _fetched + 1));
        _fetched += count;
        return pages.GetAsync(ledger, copy, index, from, count, keeps: !_isReplay, cancellationToken).AsTask();
    }
}
