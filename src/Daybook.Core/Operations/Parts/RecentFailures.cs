using System.Globalization;
using Microsoft.Extensions.Logging;

namespace Daybook.Core.Operations;

/// <summary>Keeps the last warnings and errors that Daybook has logged in this process.</summary>
internal sealed class RecentFailures(TimeProvider time) : ILoggerProvider
{
    private const int Most = 50;

    /// <summary>The clock of the process that marks a removal may be behind.</summary>
    private static readonly TimeSpan s_skew = TimeSpan.FromSeconds(5);

    private readonly Lock _lock = new();
    private readonly LinkedList<FailureRow> _rows = new();
    private string[] _marks = [];

    /// <summary>They are, the newest first. One that has come several times in a row is there once.</summary>
    public FailureRow[] Rows
    {
        get
        {
            lock (_lock)
                return [.. _rows];
        }
    }

    /// <summary>Drops what was logged before each new one of the <see cref="RemovedWarnings"/>' marks.</summary>
    public void DropBefore(string[] marks)
    {
        lock (_lock)
        {
            foreach (var mark in marks.Except(_marks))
            {
                var ticks = long.Parse(mark.Split('/')[0], CultureInfo.InvariantCulture) + s_skew.Ticks;
                foreach (var row in _rows.Where(row => row.Time.UtcTicks <= ticks).ToList())
                    _rows.Remove(row);
            }
            _marks = marks;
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
            var error = exception is not null && ExceptionText.Describe(exception) is var text
                && !message.Contains(text, StringComparison.Ordinal) ? text : null;
            failures.Add(new FailureRow(failures.Now, logLevel >= LogLevel.Error, message, error, 1));
        }
    }

    private DateTimeOffset Now => time.GetUtcNow();
}
