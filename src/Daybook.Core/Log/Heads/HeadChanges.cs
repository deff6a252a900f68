using Daybook.Core.Common;

namespace Daybook.Core.Log;

/// <summary>
/// What has happened to the heads of a table since the last flush, in order. Changes are numbered from 1, and each names the one before of
/// the same stream. A head is dirty, and stays in memory, until its last change is released.
/// </summary>
internal sealed class HeadChanges
{
    /// <summary>The <see cref="StreamHead.Change"/> of the heads in a reader's table, whose changes are not tracked.</summary>
    public const long Untracked = long.MaxValue;

    /// <summary>A change takes much less memory than a head.</summary>
    private const int ChangesPerHead = 4;

    private readonly List<Chunk> _chunks = [];
    private readonly Stack<Chunk> _unused = [];
    private long _firstChunk;

    /// <summary>How many dirty heads make a flush due; 0 while changes are not tracked.</summary>
    public int Limit { get; set; }

    /// <summary>The number of the last change.</summary>
    public long Added { get; private set; }

    /// <summary>The runs have the changes up to this number.</summary>
    public long Released { get; private set; }

    /// <summary>How many heads have later ones.</summary>
    public int Heads { get; private set; }

    public bool IsDue => Exceeds(1);

    /// <summary>Buffers for more heads than this are not kept for reuse. They were needed at a higher limit.</summary>
    public long MostSpareHeads => Math.Max(3L * Limit, Log.ChunkSize);

    public void Resize(int limit)
    {
        if (limit < Limit)
            _unused.Clear();
        Limit = limit;
    }

    /// <summary>Whether a multiple of the limit is reached.</summary>
    public bool Exceeds(int times) =>
        Limit > 0 && (Heads >= (long)Limit * times || Added - Released >= (long)Limit * times * ChangesPerHead);

    /// <param name="head">The stream.</param>
    /// <param name="version">Its new version; 0 if it got no events.</param>
    /// <param name="at">The record with the events.</param>
    /// <param name="milestone">Its new milestone, if it got one.</param>
    public void Add(StreamHead head, long version = 0, Location at = default, Milestone? milestone = null)
    {
        if (Limit == 0)
            return;
        var slot = (int)(Added % Log.ChunkSize);
        if (slot == 0)
            _chunks.Add(_unused.TryPop(out var unused) ? unused : new Chunk());
        var previous = head.Change > Released ? head.Change : 0;
        Heads += previous == 0 ? 1 : 0;
        var chunk = _chunks[^1];
        head.Change = ++Added;
        chunk.Changes[slot] = new Change(head, version, at, milestone);
        chunk.Links[slot] = new Link(previous == 0 ? 0 : (int)(Added - previous), milestone is not null);
    }

    /// <summary>The changes so far. Another thread may read them until they are released.</summary>
    public Log Capture() => new([.. _chunks], _firstChunk, Released, Added);

    /// <summary>Drops the changes up to a number.</summary>
    /// <param name="last">The number.</param>
    /// <param name="cleaned">Receives each head that has no later one.</param>
    public void Release(long last, Action<StreamHead> cleaned)
    {
        while (Released < last)
        {
            ref var change = ref _chunks[0].Changes[Released++ % Log.ChunkSize];
            var head = change.Head;
            change = default;
            if (Released % Log.ChunkSize == 0)
            {
                if (_unused.Count < MostSpareHeads * ChangesPerHead / Log.ChunkSize)
                    _unused.Push(_chunks[0]);
                _chunks.RemoveAt(0);
                _firstChunk++;
            }
            if (head.Change != Released)
                continue;
            Heads--;
            cleaned(head);
        }
    }

    internal readonly record struct Change(StreamHead Head, long Version, Location At, Milestone? Milestone);

    /// <summary>How far back the previous change of the stream is (0 for none), and whether this one has a milestone.</summary>
    internal readonly struct Link(int distance, bool hasMilestone)
    {
        private readonly int _bits = hasMilestone ? ~distance : distance;

        public bool HasMilestone => _bits < 0;

        public long Before(long number) => _bits is 0 or ~0 ? 0 : number - (HasMilestone ? ~_bits : _bits);
    }

    /// <summary>The links have their own array, so that following a stream's chain stays in the processor's cache.</summary>
    internal sealed class Chunk
    {
        public Change[] Changes { get; } = new Change[Log.ChunkSize];

        public Link[] Links { get; } = new Link[Log.ChunkSize];
    }

    /// <summary>The changes after one number and up to another.</summary>
    internal sealed class Log(Chunk[] chunks, long firstChunk, long after, long last)
    {
        /// <summary>A chunk stays off the large object heap.</summary>
        public const int ChunkSize = 1024;

        public long Last => last;

        /// <summary>The heads, each once. Only for the thread that changes them.</summary>
        public IEnumerable<StreamHead> Heads()
        {
            for (var number = after + 1; number <= last; number++)
            {
                if (At(number).Head is var head && head.Change == number)
                    yield return head;
            }
        }

        /// <summary>Adds the places of a stream's records, oldest first.</summary>
        /// <param name="number">The last change of the stream.</param>
        /// <param name="places">An empty list.</param>
        public void PlacesOf(long number, List<(long Version, Location At)> places)
        {
            for (; number > after && number <= last; number = LinkOf(number).Before(number))
            {
                if (At(number) is { Version: > PlaceList.ShortStream } change)
                    places.Add((change.Version, change.At));
            }
            places.Reverse();
        }

        /// <summary>The milestones of a stream, newest first.</summary>
        /// <param name="number">The last change of the stream.</param>
        public List<Milestone> MilestonesOf(long number)
        {
            var milestones = new List<Milestone>();
            for (; number > after && number <= last; number = LinkOf(number).Before(number))
            {
                if (LinkOf(number).HasMilestone)
                    milestones.Add(At(number).Milestone!);
            }
            return milestones;
        }

        private ref readonly Change At(long number) => ref ChunkOf(number).Changes[(number - 1) % ChunkSize];

        private Link LinkOf(long number) => ChunkOf(number).Links[(number - 1) % ChunkSize];

        private Chunk ChunkOf(long number) => chunks[(number - 1) / ChunkSize - firstChunk];
    }
}
