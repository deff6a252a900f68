using System.Runtime.CompilerServices;
using Daybook.Core.Common;

namespace Daybook.Core.Log;

/// <summary>
/// Moves the streams of many records on together. Among a million streams each look-up waits for memory several times in a row; look-ups
/// that go step by step side by side share those waits.
/// </summary>
internal sealed class StreamUpdates(StreamTable streams)
{
    private const int Most = 64;
    private readonly Update[] _updates = new Update[Most];
    private readonly char[] _names = new char[Most * 64 + StreamId.MaxLength];
    private int _count;
    private int _end;

    /// <summary>Notes a record that holds events of a stream. <see cref="Apply"/> must follow before the streams are used.</summary>
    /// <param name="stream">The stream's name in UTF-8.</param>
    /// <param name="version">The version of the last of the events.</param>
    /// <param name="at">The record.</param>
    /// <param name="time">The time of the events, in UTC ticks.</param>
    /// <param name="isFirst">Whether the stream begins with them, so that no run can know more of it.</param>
    [MethodImpl(MethodImplOptions.AggressiveOptimization)] // a takeover ends before the runtime would find it worth optimizing
    public void Add(ReadOnlySpan<byte> stream, long version, Location at, long time = 0, bool isFirst = false)
    {
        if (_count == Most || _names.Length - _end < StreamId.MaxLength)
            Apply();
        var length = StreamTable.Decode(stream, _names.AsSpan(_end));
        var hash = StreamTable.Hash(_names.AsSpan(_end, length));
        streams.Prefetch(hash);
        _updates[_count++] = new Update(hash, _end, length, version, at) { Time = time, IsFirst = isFirst };
        _end += length;
    }

    /// <summary>Carries out what was noted.</summary>
    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    public void Apply()
    {
        var updates = _updates.AsSpan(0, _count);
        foreach (ref var update in updates)
            update.Head = streams.Likely(update.Hash);
        foreach (ref var update in updates)
        {
            if (update.Head?.Name.Length != update.Length) // the first look at the stream and at its name
                update.Head = null;
        }
        foreach (ref var update in updates)
        {
            var name = _names.AsSpan(update.Start, update.Length);
            var head = update.Head is { } likely && name.SequenceEqual(likely.Name) ? likely : streams.GetOrAdd(name, update.Hash);
            head.IsResolved |= update.IsFirst;
            head.Advance(update.Version, update.At, update.Time);
        }
        (_count, _end) = (0, 0);
    }

    private struct Update(uint hash, int start, int length, long version, Location at)
    {
        public readonly uint Hash = hash;
        public readonly int Start = start;
        public readonly int Length = length;
        public readonly long Version = version;
        public readonly Location At = at;
        public long Time;
        public bool IsFirst;
        public StreamHead? Head;
    }
}
