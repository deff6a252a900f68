using System.Collections.Frozen;

namespace Daybook.Core.Model;

/// <summary>
/// Keeps the <see cref="ValueGuard"/>s of a model up to date. In a book that other processes write to, a newer release can start at any
/// time. It records its shapes before it stores an event, so a recent event that does not match the code leads to a read of those records.
/// Safe for many threads.
/// </summary>
internal sealed class ReadGuards
{
    /// <summary>The records are also read after this many recent events, which then become old and are no longer examined.</summary>
    private const int MostExamined = 1 << 16;

    /// <summary>How far the clock of another process may be behind.</summary>
    private static readonly TimeSpan s_skew = TimeSpan.FromMinutes(1);

    private readonly Lock _lock = new();
    private volatile FrozenDictionary<string, TypeShape>? _guarded;
    private volatile Followed? _followed;
    private IReadOnlyList<RecordedShape> _learned = [];
    private long _recentFromTicks;
    private int _examined;

    /// <summary>Whether another release may start while this one runs.</summary>
    public bool IsFollowing => _followed is not null;

    /// <summary>The type of an event if it has a guard; null in the newest release.</summary>
    public TypeShape? GuardedEvent(string name) => _guarded?.GetValueOrDefault(name);

    /// <param name="model">The running release.</param>
    /// <param name="recorded">All shapes of the book, oldest first.</param>
    public void Learn(ModelShapes model, IReadOnlyList<RecordedShape> recorded)
    {
        var byName = recorded.ToLookup(shape => (shape.Kind, shape.Name));
        lock (_lock)
        {
            foreach (var type in model.Types.Where(type => type.Kind != StoredKind.Command))
                type.Guard = ValueGuard.Of(type, [.. byName[(type.Kind, type.Name)]], model.Known);
            var events = model.Types.Where(type => type is { Kind: StoredKind.Event, Guard: not null }).ToList();
            _guarded = events.Count == 0 ? null : events.ToFrozenDictionary(type => type.Name, StringComparer.Ordinal);
        }
    }

    /// <param name="model">The running release.</param>
    /// <param name="read">Reads what the book has recorded by now.</param>
    /// <param name="time">The clock of the book.</param>
    /// <param name="since">A time before the records were last read.</param>
    public void Follow(
        ModelShapes model, Func<CancellationToken, ValueTask<IReadOnlyList<RecordedShape>>> read, TimeProvider time, DateTimeOffset since)
    {
        var events = model.Types.Where(type => type is { Kind: StoredKind.Event, IsOfCustomSerializer: false });
        Volatile.Write(ref _recentFromTicks, since.UtcTicks - s_skew.Ticks);
        _followed = new(model, events.ToFrozenDictionary(type => type.Name, StringComparer.Ordinal), read, time);
    }

    /// <summary>Learns of the releases that may have written events. Their keys must be loaded.</summary>
    public ValueTask PrepareAsync(IEnumerable<RecordedEvent> events, IValueTransform transform, CancellationToken cancellationToken)
    {
        var recentFrom = Volatile.Read(ref _recentFromTicks);
        var examined = 0;
        foreach (var recorded in events)
        {
            if (recorded.Metadata.Time.UtcTicks < recentFrom)
                continue;
            if (MayBeNewer(recorded.Type, recorded.Data.Span, transform))
                return RefreshAsync(cancellationToken);
            examined++;
        }
        return examined > 0 && Interlocked.Add(ref _examined, examined) > MostExamined ? RefreshAsync(cancellationToken) : default;
    }

    /// <summary>Whether a release that this process has not learned of may have written an event.</summary>
    public bool MayBeNewer(string name, ReadOnlySpan<byte> body, IValueTransform transform)
    {
        try
        {
            return _followed?.Events.GetValueOrDefault(name) is { } type && !BodyMatch.Is(type.Detailed, transform.Open(type.Type, body));
        }
        catch (DaybookException)
        {
            return true; // the read reports it
        }
    }

    /// <summary>Learns of all releases that have opened the book before the call.</summary>
    public async ValueTask RefreshAsync(CancellationToken cancellationToken)
    {
        if (_followed is not { } followed)
            return;
        var now = followed.Time.GetUtcNow();
        var recorded = await followed.Read(cancellationToken).ConfigureAwait(false);
        lock (_lock)
        {
            if (recorded.Count > _learned.Count)
            {
                followed.Model.Known.Learn(recorded);
                Learn(followed.Model, recorded);
                _learned = recorded;
            }
            Volatile.Write(ref _examined, 0);
            Volatile.Write(ref _recentFromTicks, now.UtcTicks - s_skew.Ticks);
        }
    }

    private sealed record Followed(
        ModelShapes Model, FrozenDictionary<string, TypeShape> Events,
        Func<CancellationToken, ValueTask<IReadOnlyList<RecordedShape>>> Read, TimeProvider Time);
}
