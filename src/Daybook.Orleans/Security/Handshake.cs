using System.Security.Authentication;
using Microsoft.Extensions.Logging;

namespace Daybook.Orleans.Security;

/// <summary>How a handshake has ended. Orleans' TLS tells the cause of a failure only to its logger, with a stack trace each time, so
/// this takes the place of that logger.</summary>
internal sealed class Handshake : IServiceProvider, ILoggerFactory, ILogger
{
    public bool IsAllowed { get; set; }

    /// <summary>Whether the other end has another certificate or no TLS, and has not merely closed the connection.</summary>
    public bool IsStranger { get; private set; }

    public object? GetService(Type serviceType) => serviceType == typeof(ILoggerFactory) ? this : null;

    public ILogger CreateLogger(string categoryName) => this;

    public bool IsEnabled(LogLevel logLevel) => logLevel >= LogLevel.Warning;

    public void Log<TState>(
        LogLevel logLevel, EventId eventId, TState state, Exception? exception, Func<TState, Exception?, string> formatter) =>
        IsStranger |= exception is AuthenticationException;

    public IDisposable? BeginScope<TState>(TState state)
        where TState : notnull => null;

    public void AddProvider(ILoggerProvider provider)
    {
    }

    public void Dispose()
    {
    }
}
