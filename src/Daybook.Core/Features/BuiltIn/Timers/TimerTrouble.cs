namespace Daybook.Core.Features;

/// <summary>Measures how long the timers of a partition have been late. Safe for many threads.</summary>
internal sealed class TimerTrouble(TimerContext context)
{
    private readonly Lock _lock = new();
    private long? _since;

    /// <summary>How long timers have been late without a break.</summary>
    public TimeSpan Lasting
    {
        get
        {
            lock (_lock)
                return _since is { } since ? context.Time.GetElapsedTime(since) : TimeSpan.Zero;
        }
    }

    /// <summary>The text of an error; null for one that is normal while a book closes or a partition moves.</summary>
    /// <param name="error">The error.</param>
    /// <param name="failures">How many attempts in a row have failed.</param>
    public static string? Of(Exception error, int failures) => (error as DaybookException)?.Code switch
    {
        ErrorCode.Closed or ErrorCode.NotOwner when failures < 3 => null,
        _ => ExceptionText.Describe(error),
    };

    /// <param name="trouble">Finds what is wrong now; null for nothing.</param>
    public void Report(Func<string?> trouble)
    {
        lock (_lock)
            _since = trouble() is null ? null : _since ?? context.Time.GetTimestamp();
    }
}
