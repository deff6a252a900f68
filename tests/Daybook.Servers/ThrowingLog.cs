using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;

namespace Daybook.Servers;

/// <summary>A log on a full disk. Only Daybook's categories use it, because other libraries do not survive that.</summary>
public sealed class ThrowingLog : ILoggerFactory, ILoggerProvider, ILogger
{
    /// <summary>Whether anything has tried to write.</summary>
    public bool WasCalled { get; private set; }

    /// <inheritdoc/>
    public ILogger CreateLogger(string categoryName) =>
        categoryName.StartsWith("Daybook", StringComparison.Ordinal) && !categoryName.EndsWith("Service", StringComparison.Ordinal)
            ? this : NullLogger.Instance; // Orleans logs under the names of grain services

    /// <inheritdoc/>
    public void AddProvider(ILoggerProvider provider)
    {
    }

    /// <inheritdoc/>
    public IDisposable? BeginScope<TState>(TState state)
        where TState : notnull => throw Full();

    /// <inheritdoc/>
    public bool IsEnabled(LogLevel logLevel) => throw Full();

    /// <inheritdoc/>
    public void Log<TState>(LogLevel logLevel, EventId eventId, TState state, Exception? exception,
        Func<TState, Exception?, string> formatter)
    {
        WasCalled = true;
        throw Full();
    }

    /// <inheritdoc/>
    public void Dispose()
    {
    }

    private static IOException Full() => new("The disk of the log is full.");
}
