using Microsoft.Extensions.Logging;

namespace Daybook.Core.Operations;

/// <summary>Keeps the last warnings and errors that Daybook has logged in this process.</summary>
internal sealed class RecentFailures(TimeProvider time) : ILoggerProvider
{
    private const int Most = 50;

    private readonly Lock _lock = new();
    private readonly LinkedList<FailureRow> _rows = new();

    /// <summary>They are, the newest first. One that has come several times in a row is there once.</summary>
    public FailureRow[] Rows
    {
        get
        {
            lock (_lock)
                return [.. _rows];
        }
    }

    public ILogger CreateLogger(string categoryName) => new Source(this, categoryName);

    public void Dispose()
    {
    }

    private void Add(FailureRow row)
    {
        lock (_lock)
        {
            if (_rows.First is { Value: var last } && last.Message == row.Message && last.Error == row.Error)
            {
                row = row with { Count = last.Count + 1 };
                _rows.RemoveFirst();
            }
            _rows.AddFirst(row);
            if (_rows.Count > Most)
                _rows.RemoveLast();
        }
    }

    private sealed class Source(RecentFailures failures, string category) : ILogger
    {
        private readonly bool _isOfBooks = category.StartsWith(nameof(Daybook), StringComparison.Ordinal);

        public IDisposable? BeginScope<TState>(TState state)
            where TState : notnull => null;

        public bool IsEnabled(LogLevel logLevel) => _isOfBooks && logLevel is >= LogLevel.Warning and < LogLevel.None;

        public void Log<TState>(LogLevel logLevel, EventId eventId, TState state, Exception? exception,
            Func<TState, Exception?, string> formatter)
        {
            if (!IsEnabled(logLevel))
                return;
            var message = formatter(state, exception);
            var error = exception is null || message.Contains(exception.Message, StringComparison.Ordinal) ? null : exception.Message;
            failures.Add(new FailureRow(failures.Now, logLevel >= LogLevel.Error, message, error, 1));
        }
    }

    private DateTimeOffset Now => time.GetUtcNow();
}
