using Microsoft.Extensions.Logging;

namespace Daybook.Bookie.Storage;

/// <summary>Writes the ledger store's warnings, such as space that cannot be freed, to the bookie's log.</summary>
internal sealed class StoreWarnings(Action<string> log) : ILogger
{
    public IDisposable? BeginScope<TState>(TState state)
        where TState : notnull => null;

    public bool IsEnabled(LogLevel logLevel) => logLevel >= LogLevel.Warning;

    public void Log<TState>(
        LogLevel logLevel, EventId eventId, TState state, Exception? exception, Func<TState, Exception?, string> formatter)
    {
        if (IsEnabled(logLevel))
            log(formatter(state, exception));
    }
}
