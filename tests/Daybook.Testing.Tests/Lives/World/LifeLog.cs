using Microsoft.Extensions.Logging;

namespace Daybook.Testing.Tests.Lives;

/// <summary>The trace of a life: its steps, its commands, and the warnings of its books.</summary>
/// <param name="time">Stamps the lines.</param>
/// <param name="write">Receives the lines; null for none. A life runs the same either way.</param>
internal sealed class LifeLog(Func<DateTimeOffset> time, Action<string>? write) : ILoggerFactory, ILogger
{
    public void Note(string line) => write?.Invoke($"{time():yyyy-MM-dd HH:mm:ss.ffffff} {line}");

    public bool IsEnabled(LogLevel logLevel) => logLevel >= LogLevel.Warning;

    public void Log<TState>(
        LogLevel logLevel, EventId eventId, TState state, Exception? exception, Func<TState, Exception?, string> formatter)
    {
        if (write is not null && IsEnabled(logLevel))
            Note($"  log {eventId.Id}: {formatter(state, exception)} {exception?.Message}");
    }

    public IDisposable? BeginScope<TState>(TState state)
        where TState : notnull => null;

    public ILogger CreateLogger(string categoryName) => this;

    public void AddProvider(ILoggerProvider provider) => throw new NotSupportedException();

    public void Dispose()
    {
    }
}
