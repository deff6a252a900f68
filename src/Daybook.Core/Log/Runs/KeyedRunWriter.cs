using Daybook.Core.Common;

namespace Daybook.Core.Log;

/// <summary>Writes a run from items that arrive in the order of their keys, and the <see cref="KeyPage"/>s that lead to them.</summary>
/// <param name="run">Writes the entries and the filter.</param>
/// <param name="mostKeyBytes">The length of the longest key.</param>
internal sealed class KeyedRunWriter(RunWriter run, int mostKeyBytes) : IDisposable
{
    private const int BlockBytes = 4096;

    private readonly byte[] _last = new byte[mostKeyBytes];
    private readonly RecordEncoder _items = new(2 * BlockBytes);
    private List<byte[]> _bounds = [[]];
    private int _lastLength;

    /// <param name="key">Greater than the one before.</param>
    /// <param name="value">The value.</param>
    /// <param name="hash">What to add to the filter; null for nothing.</param>
    public void Add(ReadOnlySpan<byte> key, ReadOnlySpan<byte> value, ulong? hash)
    {
        var shared = key.CommonPrefixLength(_last.AsSpan(0, _lastLength));
        key[shared..].CopyTo(_last.AsSpan(shared));
        _lastLength = key.Length;
        if (_items.Length >= BlockBytes)
        {
            run.Fill(_items.WrittenSpan);
            _items.Rewind(0);
            run.TurnPage(overflows: false);
            _bounds.Add(key[..(shared + 1)].ToArray());
            shared = 0;
        }
        var before = _items.Length;
        _items.WriteVarint(shared);
        _items.WriteBytes(key[shared..]);
        _items.WriteBytes(value);
        run.Note(hash, _items.Length - before);
    }

    /// <summary>Writes the filter and the pages.</summary>
    public async ValueTask<(RunLayout Layout, int Root, int Height)> EndAsync(CancellationToken cancellationToken)
    {
        run.Fill(_items.WrittenSpan);
        var (layout, first, height) = (await run.EndItemsAsync(cancellationToken).ConfigureAwait(false), 0, 0);
        do
        {
            first = await WriteLevelAsync(first, cancellationToken).ConfigureAwait(false);
            height++;
        }
        while (_bounds.Count > 1);
        return (layout, first, height);
    }

    public void Dispose() => _items.Dispose();

    /// <summary>Writes the pages above some consecutive entries, and leaves the bounds of those pages.</summary>
    /// <returns>The first page.</returns>
    private async ValueTask<int> WriteLevelAsync(int firstChild, CancellationToken cancellationToken)
    {
        var (children, first) = (_bounds, run.NextEntry);
        using var page = new RecordEncoder();
        _bounds = [];
        for (var child = 0; child < children.Count;)
        {
            _bounds.Add(children[child]);
            page.Rewind(0);
            page.WriteVarint(firstChild + child);
            while (child < children.Count && page.Length < BlockBytes)
                page.WriteBytes(children[child++]);
            run.Append(RecordKind.RunKeys, page.WrittenSpan);
            if (run.IsBusy)
                await run.DrainAsync(cancellationToken).ConfigureAwait(false);
        }
        return first;
    }
}
