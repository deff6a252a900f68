using Daybook.Projections;

namespace Daybook.Core.Log;

/// <summary>Estimates the heap that an event takes while a consumer works on it, apart from its stored bytes.</summary>
internal static class EventWeight
{
    /// <summary>The recorded event, its metadata, the name of its stream and a small body.</summary>
    private const int Objects = 480;

    /// <summary>Its places in lists, and the slot or parameters of a row.</summary>
    private const int Row = 160;

    /// <summary>Text doubles when it is decoded, and a sink serializes about as much as was stored.</summary>
    public static long Of(int events, long storedBytes) => ((long)events * (Objects + Row)) + (3 * storedBytes);

    public static long Of(RecordedEvent recorded) => Of(1, recorded.Data.Length);

    public static long Of(IReadOnlyList<RecordedEvent> events)
    {
        var stored = 0L;
        for (var i = 0; i < events.Count; i++)
            stored += events[i].Data.Length;
        return Of(events.Count, stored);
    }

    /// <summary>Includes the stored bytes.</summary>
    public static long Of(FeedBatch batch) => batch.StoredBytes + Of(batch.WithCopies ?? batch.Events);

    /// <summary>What each consumer adds to events that were decoded once for all.</summary>
    public static long OfShared(List<ProjectedEvent> events)
    {
        var bytes = 0L;
        foreach (var projected in events)
            bytes += Row + projected.Recorded.Data.Length;
        return bytes;
    }
}
