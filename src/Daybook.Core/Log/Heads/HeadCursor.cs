namespace Daybook.Core.Log;

/// <summary>Goes through the items of a run of heads. It reads further ahead the longer it is used.</summary>
internal sealed class HeadCursor
{
    private const int MostAhead = 32;

    private readonly byte[] _key = new byte[HeadKeys.MostBytes];
    private readonly HeadRunReader _run;
    private Queue<ReadOnlyMemory<byte>> _read = [];
    private KeyedBlock _block;
    private ReadOnlyMemory<byte> _value;
    private int _length;
    private int _next;
    private int _ahead = 1;

    private HeadCursor(HeadRunReader run, int entry) => (_run, _next) = (run, entry);

    public HeadRun Run => _run.Run;

    public ReadOnlySpan<byte> Key => _key.AsSpan(0, _length);

    public ReadOnlyMemory<byte> Value => _value;

    /// <summary>A cursor at the first key that is not less than one; null if there is none.</summary>
    public static async ValueTask<HeadCursor?> SeekAsync(HeadRunReader run, byte[] key, CancellationToken cancellationToken)
    {
        var cursor = new HeadCursor(run, key.Length == 0 ? 0 : await run.EntryOfAsync(key, cancellationToken).ConfigureAwait(false));
        while (await cursor.MoveNextAsync(cancellationToken).ConfigureAwait(false))
        {
            if (cursor.Key.SequenceCompareTo(key) >= 0)
                return cursor;
        }
        return null;
    }

    /// <summary>A cursor before the entry that precedes that of a key. Its first read has the keys on both sides of that one.</summary>
    public static async ValueTask<HeadCursor> AroundAsync(HeadRunReader run, byte[] key, CancellationToken cancellationToken) =>
        new(run, Math.Max(0, await run.EntryOfAsync(key, cancellationToken).ConfigureAwait(false) - 1)) { _ahead = 3 };

    public ValueTask<bool> MoveNextAsync(CancellationToken cancellationToken) =>
        _block.TryRead(_key, out _length, out _value) ? new(true) : NextEntryAsync(cancellationToken);

    private async ValueTask<bool> NextEntryAsync(CancellationToken cancellationToken)
    {
        if (_read.Count == 0)
        {
            var end = Math.Min(_next + _ahead, Run.Layout.Entries);
            if (_next == end)
                return false;
            _read = new(await _run.ReadAsync(_next, end - 1, cancellationToken).ConfigureAwait(false));
            (_next, _ahead) = (end, Math.Min(_ahead * 2, MostAhead));
        }
        _block = new KeyedBlock(_read.Dequeue());
        return await MoveNextAsync(cancellationToken).ConfigureAwait(false);
    }
}
