using Microsoft.Extensions.Logging;

namespace Daybook.Benchmarks.Application;

/// <summary>Prints the first warnings and errors of a book, and counts the partitions that step down or cannot be taken over.</summary>
internal sealed class ProblemLog : ILoggerFactory, ILogger
{
    private const int SteppedDown = 1002, TakeoverFailed = 1004, MostLines = 40;

    private int _lines;
    private int _lostOwnerships;

    public int LostOwnerships => Volatile.Read(ref _lostOwnerships);

    public ILogger CreateLogger(string categoryName) => this;

    public bool IsEnabled(LogLevel logLevel) => logLevel >= LogLevel.Warning;

    public void Log<TState>(
        LogLevel logLevel, EventId eventId, TState state, Exception? exception, Func<TState, Exception?, string> formatter)
    {
        if (eventId.Id is SteppedDown or TakeoverFailed)
            Interlocked.Increment(ref _lostOwnerships);
        if (IsEnabled(logLevel) && Interlocked.Increment(ref _lines) <= MostLines)
            Console.Error.WriteLine($"{logLevel} {eventId.Id}: {formatter(state, exception)} {exception}");
    }

    public IDisposable? BeginScope<TState>(TState state)
        where TState : notnull => null;

    public void AddProvider(ILoggerProvider provider) => throw new NotSupportedException();

    public void Dispose()
    {
    }
}
