using System.Runtime.CompilerServices;
using Daybook.Core.Model;
using Daybook.Jobs;
using Daybook.Scheduling;
using Microsoft.Extensions.Logging;

namespace Daybook;

/// <summary>
/// A book that starts and stops with its host. Starting waits briefly for it, so that permanent errors fail the start; a slower book
/// continues to open in the background. Calls wait up to half a minute for that, unless the process is a standby.
/// </summary>
[Unsupervised("It only logs the start and warms the process up. The ready check reports the start itself.")]
internal sealed partial class LocalBookHost(
    DaybookBuilder builder, IServiceProvider services, TimeProvider time, ILoggerFactory logging, ILogger logger)
    : BookHost, IBookStatus, IPersonalData
{
    private static readonly TimeSpan s_startTimeout = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan s_callTimeout = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan s_openTimeout = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan s_warmUpDelay = TimeSpan.FromSeconds(1);
    private static int s_isWarm;

    private BookClosing _stopping = new();
    private Book? _book;
    private Task _watching = Task.CompletedTask;

    public override DaybookBuilder Builder => builder;

    public override Book Local =>
        Running ?? throw new DaybookException(ErrorCode.Closed, "The book is not open: the host has not started yet, or is stopping.");

    /// <summary>Null if the host has not started yet, or is stopping.</summary>
    public Book? Running
    {
        get
        {
            StartEarly();
            return Volatile.Read(ref _book);
        }
    }

    public override ReservedKeys Reserved => builder.Reserved;

    public override AmbientTenant Ambient => builder.Ambient;

    public override IPartitionNetwork? Network => Volatile.Read(ref _book)?.Node.Network;

    public override ReadModels ReadModels => Local.ReadModels;

    public IReadOnlyList<PartitionStatus> Partitions => Local.Partitions;

    public string? ReadModelsError => Local.ReadModelsError;

    public ValueTask ReadyAsync(CancellationToken cancellationToken = default) => Local.ReadyAsync(cancellationToken);

    public override JobSupervisor NewJobs() => new(builder.Scheduler, time, logging.CreateLogger(JobSupervisor.LogCategory));

    /// <summary>Opens the book although the host has not started. Its work does not inherit the caller's execution context.</summary>
    public ValueTask<BookClient> StartBeforeHostAsync(CancellationToken cancellationToken)
    {
        using var flow = ExecutionContext.SuppressFlow();
        AllowEarlyStart();
        return ConnectedAsync(cancellationToken);
    }

    public override void NoteStopping(CancellationToken cancellationToken)
    {
        base.NoteStopping(cancellationToken);
        Volatile.Read(ref _book)?.Running.Progress.NoteHostStopping();
    }

    public override async ValueTask<BookClient> ConnectedAsync(CancellationToken cancellationToken) =>
        (await OpenedAsync(cancellationToken).ConfigureAwait(false)).Client;

    public ValueTask<ForgottenSubject> ForgetAsync(StreamId subject, CancellationToken cancellationToken = default) =>
        ForgetAsync(subject, new RemovalOptions(), cancellationToken);

    public async ValueTask<ForgottenSubject> ForgetAsync(
        StreamId subject, RemovalOptions options, CancellationToken cancellationToken = default)
    {
        var book = await OpenedAsync(cancellationToken).ConfigureAwait(false);
        return await book.PersonalData.ForgetAsync(subject, options, cancellationToken).ConfigureAwait(false);
    }

    public async IAsyncEnumerable<PersonalEvent> EventsOfAsync(
        StreamId subject, [EnumeratorCancellation] CancellationToken cancellationToken = default)
    {
        var book = await OpenedAsync(cancellationToken).ConfigureAwait(false);
        await foreach (var found in book.PersonalData.EventsOfAsync(subject, cancellationToken).ConfigureAwait(false))
            yield return found;
    }

    protected override void Open()
    {
        _stopping = new BookClosing();
        var book = builder.Start(services, time, logging);
        book.ReadModels.Store = new DeferredStreams(this);
        _book = book;
        if (ServicesResolved is { } resolved)
            _ = ReportConsumersAsync(book, resolved);
    }

    protected override async Task FinishStartAsync(CancellationToken cancellationToken)
    {
        var (book, options) = (Local, builder.Setup.Options);
        try
        {
            await (options.StandBy ? ReadyOrStandingByAsync(book, cancellationToken)
                : book.Beginning.OwnedWithinAsync(options.OwnershipTimeout, builder.Scheduler, time, cancellationToken))
                .ConfigureAwait(false);
        }
        catch
        {
            await DisposeAsync().ConfigureAwait(false);
            throw;
        }
        ServicesResolved?.Invoke();
        if (!options.StandBy)
            return;
        // A silo gets partitions as soon as it joins the cluster, and each of them stalls until its code is compiled.
        if (!book.Beginning.IsWhole)
            await WarmUpAsync(book, cancellationToken).WaitAsync(s_openTimeout, time, cancellationToken)
                .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        _watching = WatchAsync(book, _stopping.Token);
    }

    protected override async Task CloseAsync()
    {
        if (Interlocked.Exchange(ref _book, null) is not { } book)
            return;
        Client = null;
        await builder.Scheduler.YieldAsync().ConfigureAwait(false); // leaves the caller's lock
        _stopping.Begin();
        await book.DisposeAsync().ConfigureAwait(false);
        await _watching.ConfigureAwait(false);
    }

    protected override void OnAbandoned() => LogNotClosed(logger);

    /// <summary>Projections and reactions are created when their sink opens, which may be long after the start.</summary>
    private static async Task ReportConsumersAsync(Book book, Action resolved)
    {
        Task opening = book.ReadModels.Opening.OpenedAsync().AsTask();
        await opening.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (opening.IsCompletedSuccessfully)
            resolved();
    }

    /// <summary>Waits until the book is ready or stands by, or until the timeout.</summary>
    private async ValueTask<Book> OpenedAsync(CancellationToken cancellationToken)
    {
        var book = Local;
        if (Client is null)
            NoteCall();
        if (!book.Beginning.IsOver)
        {
            Task over = Task.WhenAny(book.Beginning.Ready, book.Beginning.StandingBy);
            await over.WaitAsync(s_callTimeout, time, cancellationToken).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
        else if (Client is null)
        {
            Client = book.Client; // if the book is being closed right now, this client throws Closed itself
        }
        return book;
    }

    /// <exception cref="DaybookException">The error is permanent, so the host cannot start.</exception>
    private async Task ReadyOrStandingByAsync(Book book, CancellationToken cancellationToken)
    {
        var ready = book.ReadyAsync(cancellationToken).AsTask();
        Task over = Task.WhenAny(ready, book.Beginning.StandingBy);
        await over.WaitAsync(s_startTimeout, time, cancellationToken).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (ready.IsFaulted || book.Beginning.HasFailed)
            await ready.ConfigureAwait(false);
    }

    /// <summary>Logs once that the book stands by and once that it is ready, and warms the process up.</summary>
    private async Task WatchAsync(Book book, CancellationToken stopping)
    {
        try
        {
            var ready = book.ReadyAsync(stopping).AsTask();
            var late = builder.Scheduler.DelayAsync(s_openTimeout, time, stopping);
            if (await Task.WhenAny(ready, book.Beginning.StandingBy, late).ConfigureAwait(false) == ready)
            {
                await ready.ConfigureAwait(false);
                if (!book.Beginning.IsWhole)
                    return;
                await builder.Scheduler.DelayAsync(s_warmUpDelay, time, stopping).ConfigureAwait(false);
                await WarmUpAsync(book, stopping).ConfigureAwait(false);
                return;
            }
            LogStandsBy(logger, $"{book.Partitions.FirstOrDefault(p => !p.IsOwned)?.Error} {book.ReadModelsError}".Trim());
            await Task.WhenAll(LogReadyAsync(ready, book), WarmUpAsync(book, stopping)).ConfigureAwait(false);
        }
        catch (OperationCanceledException)
        {
        }
        catch (DaybookException e)
        {
            if (!stopping.IsCancellationRequested)
                LogFailed(logger, e.Message);
        }
    }

    /// <summary>A warm-up only makes takeovers faster, so its failures are ignored.</summary>
    private async Task WarmUpAsync(Book book, CancellationToken stopping)
    {
        if (Interlocked.Exchange(ref s_isWarm, 1) == 0)
            await WarmUp.RunAsync(builder.Setup.WarmUpStore, isSilo: !book.Beginning.IsWhole, stopping)
                .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await book.Beginning.RehearseAsync(stopping).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }

    private async Task LogReadyAsync(Task ready, Book book)
    {
        await ready.ConfigureAwait(false);
        if (book.Beginning.IsWhole)
            LogReady(logger, book.Partitions.Count);
    }

    [LoggerMessage(2001, LogLevel.Warning,
        "This process stands by until it owns the book and has opened its read models. It accepts commands as soon as it owns " +
        "the book. {Reason}")]
    private static partial void LogStandsBy(ILogger logger, string reason);

    [LoggerMessage(2002, LogLevel.Information, "This process owns the book, all {Partitions} partitions")]
    private static partial void LogReady(ILogger logger, int partitions);

    [LoggerMessage(2003, LogLevel.Error, "This process cannot take ownership of the book: {Reason}")]
    private static partial void LogFailed(ILogger logger, string reason);

    [LoggerMessage(2004, LogLevel.Warning,
        "The book could not be closed within the host's shutdown timeout; its leases end with the process")]
    private static partial void LogNotClosed(ILogger logger);
}
