using Daybook.BookKeeper.Metadata;
using Daybook.BookKeeper.Wire;
using Daybook.Scheduling;

namespace Daybook.BookKeeper.Connections;

/// <summary>
/// Connections to one bookie that speak one protocol, one after the other: opened on use, opened again on use after the last one ended.
/// When one ended without a sound answer, a pause follows in which requests fail immediately, so that a dead bookie costs little.
/// </summary>
internal sealed class BookieLink(
    BookieId bookie, Func<IDialect> dialects, IBookieDirectory directory, ConnectionContext context, BookieLog log) : IAsyncDisposable
{
    private static readonly Backoff s_backoff = new(TimeSpan.FromMilliseconds(50), TimeSpan.FromSeconds(2));

    private readonly Lock _lock = new();
    private BookieConnection? _current;
    private Task _running = Task.CompletedTask;
    private int _failures;
    private volatile BookieStatus _refusal = BookieStatus.Unreachable;
    private bool _wasOpened;
    private long _notBefore = long.MinValue;

    /// <summary>What waits.</summary>
    public (long Requests, long Bytes) Pending => Volatile.Read(ref _current)?.Pending ?? default;

    /// <summary>Hands a request over, or fails it later.</summary>
    /// <returns>False, and nothing done, when the answer to it could not be distinguished from that to another one.</returns>
    public bool Send(in Outgoing request)
    {
        while ((Volatile.Read(ref _current) ?? Open()) is { } connection)
        {
            switch (connection.TrySend(request))
            {
                case SendOutcome.Taken:
                    return true;
                case SendOutcome.Ambiguous:
                    return false;
                case SendOutcome.Congested:
                    context.FailLater(bookie, request.Pending, BookieStatus.Congested);
                    return true;
                default:
                    Forget(connection);
                    break;
            }
        }
        context.FailLater(bookie, request.Pending, _refusal);
        return true;
    }

    public async ValueTask DisposeAsync()
    {
        Volatile.Read(ref _current)?.End(new IOException("the client is closed"));
        Task running;
        lock (_lock)
            running = _running;
        await running.ConfigureAwait(false);
    }

    private BookieConnection? Open()
    {
        lock (_lock)
        {
            if (_current is not null)
                return _current;
            if (context.Closing.IsCancellationRequested || context.Time.GetTimestamp() < _notBefore
                || directory.AddressOf(bookie) is not var (host, port))
                return null;
            if (_wasOpened)
                BookieTelemetry.Reconnected();
            _wasOpened = true;
            var connection = new BookieConnection(bookie, dialects(), context, log, Forget);
            _running = connection.RunAsync(host, port);
            Volatile.Write(ref _current, connection);
            return connection;
        }
    }

    private void Forget(BookieConnection connection)
    {
        lock (_lock)
        {
            if (_current != connection)
                return;
            (_current, _refusal) = (null, connection.TlsFailure ?? BookieStatus.Unreachable);
            _failures = connection.IsSound ? 0 : _failures + 1;
            if (_failures > 0)
                _notBefore = context.Time.GetTimestamp() + context.Timestamps(Pause(_failures));
        }
    }

    private TimeSpan Pause(int failures) => s_backoff.After(failures, context.Options.Scheduler.NewRandom().NextDouble());
}
