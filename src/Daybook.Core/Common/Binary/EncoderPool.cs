using System.Collections.Concurrent;

namespace Daybook.Core.Common;

/// <summary>
/// Buffers for what is encoded on a client's thread and recorded on a partition's. The shared array pool keeps too few to carry that from
/// thread to thread; here they go in boxes of 32. A buffer that is never given back costs no more than its memory.
/// </summary>
internal static class EncoderPool
{
    private const int MostIdleBytes = 2 << 20;
    private const int MostBytes = 8 * 1024;
    private static readonly ConcurrentQueue<Box> s_full = new();
    private static int s_idleBytes;

    [ThreadStatic]
    private static Box? t_open;

    /// <summary>An empty buffer.</summary>
    public static RecordEncoder Take()
    {
        if (t_open is null or { Count: 0 } && s_full.TryDequeue(out var full))
        {
            Interlocked.Add(ref s_idleBytes, -full.Bytes);
            t_open = full;
        }
        return t_open is { Count: > 0 } open ? open.Encoders[--open.Count] : new RecordEncoder(initialCapacity: 256);
    }

    /// <summary>Takes a buffer back, which its user must not touch again.</summary>
    public static void Return(RecordEncoder encoder)
    {
        var open = t_open ??= new Box();
        if (open.Count == Box.Size && Volatile.Read(ref s_idleBytes) < MostIdleBytes)
        {
            open.Bytes = 0;
            foreach (var kept in open.Encoders)
                open.Bytes += kept.Capacity;
            Interlocked.Add(ref s_idleBytes, open.Bytes);
            s_full.Enqueue(open);
            t_open = open = new Box();
        }
        if (open.Count == Box.Size || encoder.Capacity > MostBytes)
        {
            encoder.Dispose();
            return;
        }
        encoder.Rewind(0);
        open.Encoders[open.Count++] = encoder;
    }

    private sealed class Box
    {
        public const int Size = 32;
        public readonly RecordEncoder[] Encoders = new RecordEncoder[Size];
        public int Count;
        public int Bytes; // as of when it was queued
    }
}
