using Microsoft.Extensions.Logging;

namespace Daybook.Diagnostics;

/// <summary>
/// Counts how far a long operation is. The tool reads the count, and a host logs it. There is no timer: a line is due at the first step
/// after <see cref="Interval"/>, so a short operation logs nothing. Safe for concurrent use.
/// </summary>
internal sealed partial class ProgressMeter
{
    public static readonly TimeSpan Interval = TimeSpan.FromSeconds(30);

    private readonly (ILogger Logger, TimeProvider Time, string Operation, string Unit)? _log;
    private readonly long _began;
    private long _logged;
    private long _done;

    /// <summary>A meter that only counts.</summary>
    public ProgressMeter()
    {
    }

    /// <summary>A meter that also logs.</summary>
    /// <param name="logger">Receives the lines.</param>
    /// <param name="time">The clock.</param>
    /// <param name="operation">Begins each line, such as <c>The backup</c>.</param>
    /// <param name="unit">What is counted, in the plural.</param>
    public ProgressMeter(ILogger logger, TimeProvider time, string operation, string unit)
    {
        _log = (logger, time, operation, unit);
        _began = _logged = time.GetTimestamp();
    }

    /// <summary>Receives the count after each step.</summary>
    public IProgress<long>? Observer { get; init; }

    public long Done => Volatile.Read(ref _done);

    public void Add(long count = 1)
    {
        var done = Interlocked.Add(ref _done, count);
        Observer?.Report(done);
        if (_log is not var (logger, time, operation, unit))
            return;
        var (logged, now) = (Volatile.Read(ref _logged), time.GetTimestamp());
        if (time.GetElapsedTime(logged, now) < Interval || Interlocked.CompareExchange(ref _logged, now, logged) != logged)
            return;
        var seconds = (long)time.GetElapsedTime(_began, now).TotalSeconds;
        LogProgress(logger, operation, done, unit, seconds);
    }

    [LoggerMessage(1290, LogLevel.Information, "{Operation} is in progress: {Done} {Unit} in {Seconds} s")]
    private static partial void LogProgress(ILogger logger, string operation, long done, string unit, long seconds);
}
