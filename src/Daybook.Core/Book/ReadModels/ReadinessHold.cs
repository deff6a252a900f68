using Daybook.Projections;
using Microsoft.Extensions.Logging;

namespace Daybook;

/// <summary>
/// Keeps a process that has just started from being ready while it builds read models beside another release. It gives up when waiting
/// does not help, so that a rolling deploy always ends. Once over, it never holds again. Safe for many threads.
/// </summary>
internal sealed class ReadinessHold(ProjectionOptions options, TimeProvider time, ILogger logger)
{
    private readonly Lock _lock = new();
    private readonly long _began = time.GetTimestamp();
    private (long Progress, long Since)? _moved;
    private string? _why;
    private bool _isParked;
    private bool _wasBehind;
    private bool _isOver;

    /// <summary>Why the process is not ready; null if read models are no reason.</summary>
    public string? Why
    {
        get
        {
            lock (_lock)
            {
                if (!_isOver && _why is not null && IsInVain())
                {
                    _isOver = true;
                    if (options.MaxReadinessDelay != TimeSpan.Zero)
                        logger.ReadyTooEarly(_why);
                }
                return _isOver ? null : _why;
            }
        }
    }

    /// <param name="behind">The projections that have not caught up while another release runs.</param>
    /// <param name="progress">A number that grows while they advance.</param>
    public void Observe(IReadOnlyList<(ProjectionId Projection, VersionLag Lag)> behind, long progress)
    {
        lock (_lock)
        {
            // After a build, it holds until the next look. The other release has then noticed that its reads must keep up with this one.
            _isOver |= behind.Count == 0 && !_wasBehind;
            _wasBehind = behind.Count > 0;
            if (_isOver || !_wasBehind)
                return;
            var (projection, lag) = behind.MinBy(each => each.Lag.Kind);
            _why = $"{projection.Label} {lag.Reason}";
            _isParked = lag.Kind >= LagKind.Parked;
            if (_moved?.Progress != progress)
                _moved = (progress, time.GetTimestamp());
        }
    }

    private bool IsInVain() => options.MaxReadinessDelay != Timeout.InfiniteTimeSpan
        && (_isParked || time.GetElapsedTime(_began) >= options.MaxReadinessDelay
            || time.GetElapsedTime(_moved!.Value.Since) > options.OverdueAfter);
}
