using Daybook.Projections;

namespace Daybook.Reactions;

/// <summary>Records the watermark of a concurrent reaction as its progress. One caller records at a time; any may read.</summary>
internal sealed class WatermarkRecorder(ISideEffectWriter writer, IEventFeed feed)
{
    private readonly Lock _lock = new();
    private readonly List<RecordedEvent> _skipped = [];
    private int _skippedBefore;
    private long _recorded;
    private bool _isInDoubt;

    public JournalOffset Recorded => new(Volatile.Read(ref _recorded));

    /// <summary>The number of skipped events, including those that progress has not passed yet.</summary>
    public int Skipped
    {
        get
        {
            lock (_lock)
                return _skippedBefore + _skipped.Count;
        }
    }

    /// <summary>Claims the partition and reads its progress.</summary>
    public async ValueTask StartAsync(CancellationToken cancellationToken)
    {
        var next = await writer.StartAsync(feed, cancellationToken).ConfigureAwait(false);
        var skipped = await writer.SkippedAsync(feed.Partition, cancellationToken).ConfigureAwait(false);
        lock (_lock)
            _skippedBefore = skipped;
        Volatile.Write(ref _recorded, next.Value);
    }

    /// <summary>Notes a skipped event, which is recorded when progress passes it.</summary>
    public void Skip(RecordedEvent recorded)
    {
        lock (_lock)
            _skipped.Add(recorded);
    }

    /// <summary>Moves progress to a watermark. After a failure it is not known where progress is, so the next call reads it.</summary>
    public async ValueTask RecordAsync(JournalOffset watermark, CancellationToken cancellationToken)
    {
        var from = _isInDoubt ? await writer.StartAsync(feed, cancellationToken).ConfigureAwait(false) : Recorded;
        List<RecordedEvent> passed;
        lock (_lock)
            passed = _skipped.FindAll(skipped => skipped.Position.Offset < watermark);
        _isInDoubt = true;
        await writer.ApplyAsync(new ProjectionBatch(feed.Partition, feed.Epoch, from, watermark, []) { Skipped = passed },
            cancellationToken).ConfigureAwait(false);
        _isInDoubt = false;
        lock (_lock)
            _skippedBefore += _skipped.RemoveAll(skipped => skipped.Position.Offset < watermark);
        Volatile.Write(ref _recorded, watermark.Value);
    }
}
