using Daybook.Core.Log;
using Daybook.Core.Model;
using Daybook.Core.Partition;
using Daybook.Core.Rpc;
using Daybook.Projections;
using Daybook.Scheduling;

namespace Daybook.Reactions;

/// <summary>A reaction that has claimed a partition, as a rewind needs it. Thread-safe.</summary>
/// <param name="run">Its run, whose progress the book keeps.</param>
/// <param name="feed">What it reads.</param>
/// <param name="journals">All partitions of the book.</param>
/// <param name="audience">Which events it gets.</param>
/// <param name="isPaused">Whether the run delivers nothing. Only then can it be rewound.</param>
internal sealed class RewindableRun(EffectRun run, PartitionFeed feed, IPartitionClient journals, EventAudience audience, bool isPaused)
{
    private readonly AsyncLock _turn = new(run.Context.Scheduler);
    private bool _hasEnded;

    public PartitionFeed Feed => feed;

    /// <summary>The reaction's name, without its prefix.</summary>
    public string Name => run.Effect.Id.PlainName;

    public bool IsPaused => isPaused;

    /// <summary>The offset of the first record that it has not handled.</summary>
    public JournalOffset Handled => Recorder.Current.Next;

    /// <inheritdoc cref="ProgressState.Ahead"/>
    public IReadOnlyList<HandledRecord> Ahead => Recorder.Ahead;

    /// <inheritdoc cref="ProgressState.RepeatsUntil"/>
    public JournalOffset RepeatsUntil => Recorder.RepeatsUntil;

    /// <summary>The last count of the events that it has yet to get again; null before the first.</summary>
    public PendingCount? Pending { get; set; }

    /// <summary>Whether its order differs from that of the records.</summary>
    public bool IsByCommand => run.Effect.InOrder && journals.Map.Count > 1;

    public IPartitionClient Owners => journals;

    private ProgressRecorder Recorder => run.Progress.Stored.InBook!;

    private RegisteredReaction Reaction => (RegisteredReaction)run.Effect;

    public void Begin() => Reaction.Runs[feed.Partition] = this;

    /// <summary>Waits for a rewind that has begun, so that the next run starts after it.</summary>
    public async ValueTask EndAsync()
    {
        Reaction.Runs.TryRemove(KeyValuePair.Create(feed.Partition, this));
        using var turn = await _turn.EnterAsync().ConfigureAwait(false);
        _hasEnded = true;
    }

    /// <summary>Counts the events that would be delivered to the reaction. One that cannot be decoded counts too.</summary>
    public async ValueTask<int> CountAsync(IEnumerable<RecordedEvent> events, CancellationToken cancellationToken)
    {
        List<RecordedEvent> selected = [.. events.Where(audience.Gets)];
        await run.Context.Decoder.PrepareAsync(selected, cancellationToken).ConfigureAwait(false);
        return selected.Count(IsDelivered);
    }

    /// <summary>Makes the records from an offset on unhandled, except for some. None becomes handled that was not.</summary>
    public async ValueTask RewindAsync(JournalOffset target, IReadOnlyList<HandledRecord> except, CancellationToken cancellationToken)
    {
        using var turn = await _turn.EnterAsync(cancellationToken).ConfigureAwait(false);
        if (_hasEnded)
            throw new DaybookException(ErrorCode.NotOwner, $"{run.Effect.Id.Label} has just left partition {feed.Partition}. Try again.");
        var handled = Handled;
        List<HandledRecord> ahead = [.. Ahead.Where(each => each.Offset >= handled.Value)];
        var kept = ahead.FindAll(each => each.Offset < target.Value || except.Contains(each));
        if (target >= handled && kept.Count == ahead.Count)
            return;
        kept.InsertRange(0, except.Where(each => each.Offset < handled.Value));
        await Recorder.RewindAsync(target < handled ? target : handled, kept, feed.Epoch, cancellationToken).ConfigureAwait(false);
        run.Status.Refresh();
    }

    private bool IsDelivered(RecordedEvent recorded)
    {
        try
        {
            var decoded = BatchDecoder.Decode(
                new(default, default, [recorded]), default, run.Effect.Id.Name, run.Context.Decoder, static _ => false, static _ => false);
            return decoded.Poison is not null || decoded.Events.Exists(Reaction.Caller.MayConcern);
        }
        catch (LoadNeededException)
        {
            return true;
        }
    }
}

/// <summary>How many events a rewound reaction has yet to get again, and what that was counted from.</summary>
internal sealed record PendingCount((JournalOffset From, JournalOffset Until, int Ahead, int Skipped) Basis, long Events);
