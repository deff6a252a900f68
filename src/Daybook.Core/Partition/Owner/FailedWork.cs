namespace Daybook.Core.Partition;

/// <summary>
/// The work that is failing in this process, and might succeed in another one. Each kind of work has a name that is the same in all
/// processes. Thread-safe.
/// </summary>
internal sealed class FailedWork(TimeProvider time)
{
    public const string Takeovers = "takeovers", Loads = "loads of aggregates", Reads = "reads of journals";

    /// <summary>Failures that are further apart are unrelated.</summary>
    private static readonly TimeSpan s_gap = TimeSpan.FromSeconds(4);
    private static readonly TimeSpan s_lasting = TimeSpan.FromSeconds(5);

    /// <summary>If no other process has taken over by then, none will.</summary>
    private static readonly TimeSpan s_handover = TimeSpan.FromSeconds(30);

    private readonly Lock _lock = new();
    private readonly Dictionary<string, Streak> _streaks = [];
    private long _explainedAt = long.MinValue;

    /// <summary>Whether another process may take over.</summary>
    public bool HasPeers { get; set; }

    /// <summary>The work that has failed in another process too.</summary>
    public IReadOnlyCollection<string> Shared { get; set; } = [];

    /// <summary>Whether a store or a setting can cause an error. Handlers, events and requests fail alike in every process.</summary>
    public static bool MayBeLocal(Exception error) => error is DaybookException known
        ? known.Code is ErrorCode.Unavailable or ErrorCode.StoreFailed or ErrorCode.InvalidArgument or ErrorCode.NoSuchObject
        : error is not OperationCanceledException;

    public void Note(string work, Exception error)
    {
        var (now, reason) = (time.GetTimestamp(), ExceptionText.Of(error));
        lock (_lock)
            _streaks[work] = new(Find(work)?.First ?? now, now, reason);
    }

    /// <summary>Notes an error if it <see cref="MayBeLocal"/>.</summary>
    /// <returns>The error for the caller. It is transient while another process may still succeed.</returns>
    public DaybookException Report(string work, DaybookException error)
    {
        if (!MayBeLocal(error))
            return error;
        Note(work, error);
        return error.IsTransient || !MayMove(work) ? error : PartitionErrors.OfOneNode(error);
    }

    /// <summary>Whether another process may yet try some work.</summary>
    public bool MayMove(string work)
    {
        lock (_lock)
            return HasPeers && !Shared.Contains(work) && !(Find(work) is { } streak && time.GetElapsedTime(streak.First) > s_handover);
    }

    /// <summary>The failures so far have a known cause, and do not count as lasting.</summary>
    public void NoteExplained() => Volatile.Write(ref _explainedAt, time.GetTimestamp());

    public WorkFailure[] Current()
    {
        lock (_lock)
        {
            foreach (var ended in _streaks.Keys.Where(work => Find(work) is null).ToList())
                _streaks.Remove(ended);
            return [.. _streaks.Select(each => new WorkFailure(each.Key, each.Value.Reason, IsLasting(each.Value)))];
        }
    }

    private bool IsLasting(Streak streak) => time.GetElapsedTime(Math.Max(streak.First, _explainedAt), streak.Last) >= s_lasting;

    private Streak? Find(string work) =>
        _streaks.TryGetValue(work, out var streak) && time.GetElapsedTime(streak.Last) <= s_gap ? streak : null;

    private sealed record Streak(long First, long Last, string Reason);
}

/// <summary>A kind of work that is failing, with its latest error.</summary>
internal sealed record WorkFailure(string Work, string Reason, bool IsLasting);
