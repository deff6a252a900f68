using Daybook.Diagnostics;
using Microsoft.Extensions.Logging;

namespace Daybook.Terminals;

/// <summary>Escapes log entries. An entry with nothing to escape is passed on unchanged.</summary>
internal sealed class EscapingLogger(ILogger inner) : ILogger
{
    public IDisposable? BeginScope<TState>(TState state)
        where TState : notnull => inner.BeginScope(state);

    public bool IsEnabled(LogLevel logLevel) => inner.IsEnabled(logLevel);

    public void Log<TState>(LogLevel logLevel, EventId eventId, TState state, Exception? exception,
        Func<TState, Exception?, string> formatter)
    {
        if (!inner.IsEnabled(logLevel))
            return;
        var message = formatter(state, exception);
        var escaped = TerminalText.Escape(message);
        if (ReferenceEquals(escaped, message))
            inner.Log(logLevel, eventId, state, Escape(exception), formatter);
        else
            inner.Log(logLevel, eventId, ArgumentsOf(state), Escape(exception), (_, _) => escaped);
    }

    /// <summary>Some providers render the message from its template and arguments.</summary>
    private static List<KeyValuePair<string, object?>> ArgumentsOf(object? state) =>
    [
        .. from argument in state as IEnumerable<KeyValuePair<string, object?>> ?? []
           select argument.Value is string text ? KeyValuePair.Create(argument.Key, (object?)TerminalText.Escape(text)) : argument,
    ];

    private static Exception? Escape(Exception? exception)
    {
        if (ExceptionText.Readable(exception) is not { } readable)
            return exception;
        var masked = MaskedErrors.Of(readable); // an escaped value would no longer be found
        var text = masked.ToString();
        var escaped = TerminalText.Escape(text, keepsLayout: true);
        return ReferenceEquals(escaped, text) ? masked : new RewrittenException(TerminalText.Escape(masked.Message), escaped);
    }
}

/// <summary>Creates loggers that escape and never throw. The inner factory belongs to the application, which disposes it.</summary>
internal sealed class EscapingLoggerFactory(ILoggerFactory inner) : ILoggerFactory
{
    public ILogger CreateLogger(string categoryName) => SafeLogger.Of(new EscapingLogger(inner.CreateSafeLogger(categoryName)));

    public void AddProvider(ILoggerProvider provider) => inner.AddProvider(provider);

    public void Dispose()
    {
    }
}
