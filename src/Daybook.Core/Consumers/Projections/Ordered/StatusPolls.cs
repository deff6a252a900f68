using Daybook.Scheduling;

namespace Daybook.Projections;

/// <summary>One request for the statuses of a build on all partitions of this process.</summary>
/// <param name="Number">Rises with each request.</param>
/// <param name="SentAt">The timestamp of its start.</param>
/// <param name="Statuses">Its response.</param>
internal sealed record StatusPoll(long Number, long SentAt, Task<List<ProjectionStatus>> Statuses);

/// <summary>Lets the partitions of a process share their polls of one build's lead. Thread-safe.</summary>
internal sealed class StatusPolls
{
    private readonly Lock _lock = new();
    private volatile StatusPoll? _last;

    /// <summary>The number of the last poll that has begun; 0 before the first.</summary>
    public long Last => _last?.Number ?? 0;

    /// <summary>Returns the last poll if it is later than the given one, and otherwise begins another.</summary>
    [Unsupervised("A request is bounded by its timeout. The jobs of the partitions await it, and report its failure.")]
    public StatusPoll After(long number, TimeProvider time, Func<Task<List<ProjectionStatus>>> ask)
    {
        lock (_lock)
            return _last is { } last && last.Number > number ? last : _last = new(Last + 1, time.GetTimestamp(), ask());
    }
}
