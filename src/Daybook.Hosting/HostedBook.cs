using Daybook.Terminals;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;

namespace Daybook.Hosting;

/// <summary>
/// The host's book: started with the host, closed with it. The start of the host waits a moment for it, so that errors which no waiting
/// cures fail the start. A book that takes longer to open goes on opening; calls wait for that, but not for long, and not for a book that
/// stands by. Calls before the start and after the end are refused.
/// </summary>
internal sealed partial class HostedBook(DaybookBuilder builder, IServiceProvider services, TimeProvider time, ILoggerFactory logging)
    : IHostedService, IDaybook, IBookStatus, IReadModelSource, IOpenedBook, IConnectedBook, IBookHost, IAsyncDisposable
{
    private static readonly TimeSpan s_startPatience = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan s_callPatience = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan s_openingPatience = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan s_settled = TimeSpan.FromSeconds(1);
    private static int s_rehearsed;

    private readonly ILogger _logger = TerminalText.Escaping(logging.CreateLogger<HostedBook>());
    private readonly CancellationTokenSource _stopping = new();
    private Book? _book;
    private Task _watching = Task.CompletedTask;

    /// <exception cref="DaybookException"><see cref="ErrorCode.Closed"/> while the host is not running.</exception>
    public Book Opened => Volatile.Read(ref _book)
        ?? throw new DaybookException(ErrorCode.Closed, "The book is not open: the host has not started yet, or is stopping.");

    public Book Local => Opened;

    public Projections.ISupervisedSink? Builds => ReadModels.Builds;

    public IEventStore Streams => field ??= new OpeningStreams(async token => (await OpenedAsync(token).ConfigureAwait(false)).Streams);

    public IReadOnlyList<PartitionStatus> Partitions => Opened.Partitions;

    public string? ReadModelsError => Opened.ReadModelsError;

    public ReadModels ReadModels => Opened.ReadModels;

    public ValueTask ReadyAsync(CancellationToken cancellationToken = default) => Opened.ReadyAsync(cancellationToken);

    public async Task StartAsync(CancellationToken cancellationToken)
    {
        if (!builder.Options.StandBy)
        {
            _book = await builder.OpenAsync(services, time, logging, cancellationToken).ConfigureAwait(false);
            return;
        }
        var book = _book = builder.Start(services, time, logging);
        await ReadyOrStandingByAsync(book, s_startPatience, cancellationToken).ConfigureAwait(false);
        // partitions come as soon as this process has joined the cluster, and each stalls until it can answer here
        if (!book.Beginning.IsWhole)
            await RehearseAsync(book, cancellationToken).WaitAsync(s_openingPatience, time,
                cancellationToken).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        _watching = WatchAsync(book, _stopping.Token);
    }

    /// <summary>Closes the book; leaves it to its session's end when that takes longer than the host allows.</summary>
    public async Task StopAsync(CancellationToken cancellationToken)
    {
        var closing = DisposeAsync().AsTask();
        if (await Task.WhenAny(closing, builder.Scheduler.DelayAsync(Timeout.InfiniteTimeSpan, time, cancellationToken))
            .ConfigureAwait(false) == closing)
            await closing.ConfigureAwait(false);
        else
            LogNotClosed();
    }

    public ValueTask<Outcome> SendAsync<TCommand>(
        TCommand command, CommandId id, CommandOptions? options = null, CancellationToken cancellationToken = default)
        where TCommand : notnull => Opened is { Beginning.IsOver: true } book
            ? book.SendAsync(command, id, options, cancellationToken)
            : SendLaterAsync(command, id, options, cancellationToken);

    public async ValueTask<Outcome> SendAsync(
        string name, ReadOnlyMemory<byte> body, CommandId id, CommandOptions? options = null,
        CancellationToken cancellationToken = default) =>
        await (await OpenedAsync(cancellationToken).ConfigureAwait(false)).SendAsync(name, body, id, options,
            cancellationToken).ConfigureAwait(false);

    public async ValueTask<Outcome?> OutcomeOfAsync(CommandId id, StreamId? aggregate = null,
        CancellationToken cancellationToken = default) =>
        await (await OpenedAsync(cancellationToken).ConfigureAwait(false)).OutcomeOfAsync(id, aggregate,
            cancellationToken).ConfigureAwait(false);

    public async ValueTask<IReadOnlyList<Position>> PositionsOfAsync(Outcome.Accepted accepted,
        CancellationToken cancellationToken = default) =>
        await (await OpenedAsync(cancellationToken).ConfigureAwait(false)).PositionsOfAsync(accepted,
            cancellationToken).ConfigureAwait(false);

    public async ValueTask<Aggregate<TState>> ReadAsync<TState>(object key, StreamVersion? at = null,
        CancellationToken cancellationToken = default)
        where TState : class =>
        await (await OpenedAsync(cancellationToken).ConfigureAwait(false)).ReadAsync<TState>(key, at,
            cancellationToken).ConfigureAwait(false);

    public async ValueTask<JournalOffset> TruncateAsync(PartitionId partition, JournalOffset before,
        CancellationToken cancellationToken = default) =>
        await (await OpenedAsync(cancellationToken).ConfigureAwait(false)).TruncateAsync(partition, before,
            cancellationToken).ConfigureAwait(false);

    /// <summary>The book, once it is open or known to stand by, or after a while.</summary>
    /// <exception cref="DaybookException"><see cref="ErrorCode.Closed"/> while the host is not running.</exception>
    public async ValueTask<Book> OpenedAsync(CancellationToken cancellationToken)
    {
        var book = Opened;
        if (!book.Beginning.IsOver)
        {
            Task over = Task.WhenAny(book.Beginning.Ready, book.Beginning.StandingBy);
            await over.WaitAsync(s_callPatience, time, cancellationToken).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
        return book;
    }

    public async ValueTask<BookClient> ConnectedAsync(CancellationToken cancellationToken) =>
        (await OpenedAsync(cancellationToken).ConfigureAwait(false)).Client;

    public async ValueTask DisposeAsync()
    {
        if (Interlocked.Exchange(ref _book, null) is not { } book)
            return;
        await builder.Scheduler.CancelAsync(_stopping).ConfigureAwait(false);
        await book.DisposeAsync().ConfigureAwait(false);
        await _watching.ConfigureAwait(false);
    }

    private async ValueTask<Outcome> SendLaterAsync<TCommand>(TCommand command, CommandId id, CommandOptions? options,
        CancellationToken cancellationToken)
        where TCommand : notnull =>
        await (await OpenedAsync(cancellationToken).ConfigureAwait(false)).SendAsync(command, id, options,
            cancellationToken).ConfigureAwait(false);

    /// <summary>Returns when the book is ready, when it is known to have to wait, or when the patience is over.</summary>
    /// <exception cref="DaybookException">Waiting does not help; the host cannot start.</exception>
    private async Task ReadyOrStandingByAsync(Book book, TimeSpan patience, CancellationToken cancellationToken)
    {
        var ready = book.ReadyAsync(cancellationToken).AsTask();
        try
        {
            await Task.WhenAny(ready, book.Beginning.StandingBy).WaitAsync(patience, time, cancellationToken).ConfigureAwait(false);
        }
        catch (Exception e) when (e is TimeoutException or OperationCanceledException)
        {
        }
        if (!ready.IsFaulted && !book.Beginning.HasFailed)
            return;
        try
        {
            await ready.ConfigureAwait(false);
        }
        catch
        {
            await DisposeAsync().ConfigureAwait(false);
            throw;
        }
    }

    /// <summary>Logs once that the book stands by, and once that it is ready.</summary>
    private async Task WatchAsync(Book book, CancellationToken stopping)
    {
        try
        {
            var ready = book.ReadyAsync(stopping).AsTask();
            var late = builder.Scheduler.DelayAsync(s_openingPatience, time, stopping);
            if (await Task.WhenAny(ready, book.Beginning.StandingBy, late).ConfigureAwait(false) == ready)
            {
                await ready.ConfigureAwait(false);
                if (!book.Beginning.IsWhole)
                    return;
                await builder.Scheduler.DelayAsync(s_settled, time, stopping).ConfigureAwait(false);
                await RehearseAsync(book, stopping).ConfigureAwait(false);
                return;
            }
            LogStandsBy(ReasonOf(book));
            await Task.WhenAll(LogReadyAsync(ready, book), RehearseAsync(book, stopping)).ConfigureAwait(false);
        }
        catch (OperationCanceledException)
        {
        }
        catch (DaybookException e)
        {
            if (!stopping.IsCancellationRequested)
                LogFailed(e.Message);
        }
    }

    /// <summary>A rehearsal makes a takeover faster, for the process that ends too, and is needed for nothing: its failures are not
    /// reported.</summary>
    private async Task RehearseAsync(Book book, CancellationToken stopping)
    {
        if (Interlocked.Exchange(ref s_rehearsed, 1) == 0)
            await Rehearsal.RunAsync(builder.KeepRehearsal, isSilo: !book.Beginning.IsWhole, stopping)
                .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await book.Beginning.RehearseAsync(stopping).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }

    private async Task LogReadyAsync(Task ready, Book book)
    {
        await ready.ConfigureAwait(false);
        LogReady(book.Partitions.Count);
    }

    private static string? ReasonOf(Book book) => book.Partitions.FirstOrDefault(p => !p.IsOwned)?.Error ?? book.ReadModelsError;

    [LoggerMessage(2001, LogLevel.Warning, "This process stands by: it serves read models, and refuses commands as NotOwner. {Reason}")]
    private partial void LogStandsBy(string? reason);

    [LoggerMessage(2002, LogLevel.Information, "This process owns the book, all {Partitions} partitions")]
    private partial void LogReady(int partitions);

    [LoggerMessage(2003, LogLevel.Error, "The book cannot be owned here: {Reason}")]
    private partial void LogFailed(string reason);

    [LoggerMessage(2004, LogLevel.Warning,
        "The book could not be closed in the time that the host allows; its leases end with the process")]
    private partial void LogNotClosed();
}
