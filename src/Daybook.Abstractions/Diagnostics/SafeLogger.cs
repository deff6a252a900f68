using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;

namespace Daybook.Diagnostics;

/// <summary>Drops a message that the application's logger cannot write, for example on a full disk, so that the work goes on. It also
/// masks the personal data in exceptions.</summary>
internal sealed class SafeLogger(ILogger inner) : ILogger
{
    public static ILogger Of(ILogger? logger) =>
        logger is null or NullLogger or SafeLogger ? logger ?? NullLogger.Instance : new SafeLogger(logger);

    public IDisposable? BeginScope<TState>(TState state)
        where TState : notnull
    {
        try
        {
            return inner.BeginScope(state) is { } scope ? new Scope(scope) : null;
        }
        catch (Exception)
        {
            return null;
        }
    }

    public bool IsEnabled(LogLevel logLevel)
    {
        try
        {
            return inner.IsEnabled(logLevel);
        }
        catch (Exception)
        {
            return true; // another provider may work
        }
    }

    public void Log<TState>(LogLevel logLevel, EventId eventId, TState state, Exception? exception,
        Func<TState, Exception?, string> formatter)
    {
        try
        {
            inner.Log(logLevel, eventId, state, exception is null ? null : MaskedErrors.Of(exception), formatter);
        }
        catch (Exception)
        {
            // There is nowhere to report it.
        }
    }

    private sealed class Scope(IDisposable scope) : IDisposable
    {
        public void Dispose()
        {
            try
            {
                scope.Dispose();
            }
            catch (Exception)
            {
                // There is nowhere to report it.
            }
        }
    }
}
