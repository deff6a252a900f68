using System.Runtime.InteropServices;

namespace Daybook.Files;

/// <summary>Blocks of values, of which only the latest are in memory. The others are in a temporary file.</summary>
/// <param name="blockLength">How many values a block has.</param>
/// <param name="mostInMemory">How many blocks are in memory.</param>
internal sealed class TemporaryBlocks<TKey, TValue>(int blockLength, int mostInMemory) : IDisposable
    where TKey : notnull
    where TValue : unmanaged
{
    private readonly Dictionary<TKey, TValue[]> _loaded = [];
    private readonly Queue<TKey> _order = [];
    private readonly Dictionary<TKey, long> _stored = [];
    private FileStream? _file;

    /// <summary>A block, which is all zeros at first. It can be changed until the next call.</summary>
    public TValue[] Get(TKey key)
    {
        if (_loaded.TryGetValue(key, out var block))
            return block;
        block = _loaded.Count < mostInMemory ? new TValue[blockLength] : Evict();
        if (_stored.TryGetValue(key, out var offset))
        {
            _file!.Position = offset;
            _file.ReadExactly(MemoryMarshal.AsBytes(block.AsSpan()));
        }
        _order.Enqueue(key);
        return _loaded[key] = block;
    }

    public void Dispose() => _file?.Dispose();

    private TValue[] Evict()
    {
        var key = _order.Dequeue();
        _loaded.Remove(key, out var block);
        _file ??= TemporaryFile.Create(bufferSize: 0);
        _stored.TryAdd(key, _file.Length);
        _file.Position = _stored[key];
        _file.Write(MemoryMarshal.AsBytes(block.AsSpan()));
        Array.Clear(block!);
        return block!;
    }
}
