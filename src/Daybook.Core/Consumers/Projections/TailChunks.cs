namespace Daybook.Projections;

/// <summary>
/// The memory of the reads that a <see cref="SharedTail"/> consists of. Each is counted once, until the tail and every batch that has
/// some of its events have released it. Guarded by the tail's lock.
/// </summary>
internal sealed class TailChunks
{
    private readonly Queue<Chunk> _chunks = [];

    public long Bytes { get; private set; }

    /// <summary>Takes over the lease of a read.</summary>
    public void Add(JournalOffset first, JournalOffset next, BatchLease lease)
    {
        var chunk = new Chunk(first, next, lease, lease.Grant!.Bytes);
        _chunks.Enqueue(chunk);
        Bytes += chunk.Bytes;
    }

    /// <summary>Keeps a range counted for as long as a batch's lease.</summary>
    public void Lend(JournalOffset first, JournalOffset next, BatchLease lease)
    {
        foreach (var chunk in _chunks)
        {
            if (chunk.First < next && chunk.Next > first)
                lease.Add(chunk.Claim());
        }
    }

    public void DropBefore(JournalOffset offset)
    {
        while (_chunks.TryPeek(out var oldest) && oldest.Next <= offset)
        {
            Bytes -= oldest.Bytes;
            _chunks.Dequeue().Dispose();
        }
    }

    /// <summary>Is disposed once by the tail, and once for each claim, on any thread.</summary>
    private sealed class Chunk(JournalOffset first, JournalOffset next, BatchLease lease, long bytes) : IDisposable
    {
        private int _users = 1;

        public JournalOffset First => first;

        public JournalOffset Next => next;

        public long Bytes => bytes;

        public Chunk Claim()
        {
            Interlocked.Increment(ref _users);
            return this;
        }

        public void Dispose()
        {
            if (Interlocked.Decrement(ref _users) == 0)
                lease.Dispose();
        }
    }
}
