using System.Diagnostics.CodeAnalysis;
using Daybook.Scheduling;

namespace Daybook;

// The life cycle of a host: it starts once, at its turn or at the first call, and every stop and disposal waits for the same closing.
[Unsupervised("Those who start or stop the host await it.")]
[SuppressMessage("Design", "CA2213", Justification = "The source has no timer, and subscriptions may keep its token.")]
internal abstract partial class BookHost : IAsyncDisposable, IDisposable
{
    private static readonly TimeSpan s_grace = TimeSpan.FromSeconds(5);

    private readonly Lock _gate = new();
    private volatile CancellationTokenSource _stopping = new();
    private ExecutionContext? _context;
    private Task? _starting;
    private Task? _closing;
    private bool _mayStartEarly;
    private volatile bool _hasBegun;
    private volatile bool _wasToldInTime;
    private volatile bool _isAbandoned;

    /// <summary>Starts what calls need besides the book, such as the silo of a replica. It is invoked by the first call.</summary>
    public Action? FirstCall { get; set; }

    /// <summary>Stops that before the book is closed.</summary>
    public Func<CancellationToken, Task>? BeforeStop { get; set; }

    /// <summary>Invoked when the book has resolved services that it keeps using.</summary>
    public Action? ServicesResolved { get; set; }

    /// <summary>Cancelled by <see cref="EndSubscriptionsAsync"/>.</summary>
    public CancellationToken Stopping => _stopping.Token;

    /// <summary>Lets a call start the book, because the application's hosted services may come first. The start runs in the execution
    /// context of this call, so that background work does not inherit the tenant or the trace of some request.</summary>
    public void AllowEarlyStart()
    {
        lock (_gate)
            (_mayStartEarly, _context) = (true, ExecutionContext.Capture());
    }

    /// <exception cref="DaybookException">The book cannot be opened, and waiting does not help.</exception>
    public async Task StartAsync(CancellationToken cancellationToken)
    {
        Task starting;
        lock (_gate)
        {
            if (_closing is { IsCompleted: true })
            {
                (_starting, _closing, _isAbandoned) = (null, null, false);
                _stopping = new CancellationTokenSource();
            }
            starting = _closing is null ? _starting ?? Begin() : throw BookClosing.Error("The host is stopping.");
        }
        await starting.ConfigureAwait(false);
        await FinishStartAsync(cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Call it before the host stops its web server and its services, which may wait for subscriptions.</summary>
    public Task EndSubscriptionsAsync() => Scheduler.ThreadPool.CancelAsync(_stopping);

    /// <summary>The host has begun to stop the services that the book's consumers may depend on.</summary>
    public virtual void NoteStopping(CancellationToken cancellationToken) => _wasToldInTime |= !cancellationToken.IsCancellationRequested;

    /// <summary>Closes the book. If that takes longer than the host allows, its leases end with its session. If the services that
    /// stopped after the book's turn have used up that time, it still gets a few seconds.</summary>
    public async Task StopAsync(CancellationToken cancellationToken)
    {
        using var grace = _wasToldInTime && cancellationToken.IsCancellationRequested
            ? new CancellationTokenSource(s_grace, TimeProvider.System)
            : null;
        cancellationToken = grace?.Token ?? cancellationToken;
        try
        {
            await (BeforeStop?.Invoke(cancellationToken) ?? Task.CompletedTask).ConfigureAwait(false);
        }
        finally
        {
            var closing = Close();
            await closing.WaitAsync(cancellationToken).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            if (closing.IsCompleted)
                await closing.ConfigureAwait(false);
            else if (!Interlocked.Exchange(ref _isAbandoned, true))
                OnAbandoned();
        }
    }

    /// <summary>Closes a book that was not stopped, or waits for its stop. A stop that has run out of time is not waited for.</summary>
    public async ValueTask DisposeAsync()
    {
        if (!_isAbandoned)
            await Close().ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }

    /// <summary>For a container that is disposed synchronously.</summary>
    public void Dispose() => DisposeAsync().AsTask().GetAwaiter().GetResult();

    /// <summary>Starts the book if the host is starting and has not reached it yet.</summary>
    /// <exception cref="DaybookException">A registration is wrong. The start of the host fails with the same error.</exception>
    protected void StartEarly()
    {
        if (_hasBegun)
            return;
        lock (_gate)
        {
            if (_mayStartEarly && _starting is null && _closing is null)
                InHostContext(() => Begin());
            if (_starting is { IsFaulted: true } failed)
                failed.GetAwaiter().GetResult();
        }
    }

    /// <summary>Call it before a caller waits for the partitions.</summary>
    protected void NoteCall()
    {
        lock (_gate)
        {
            if (_mayStartEarly && _closing is null && FirstCall is { } first)
            {
                FirstCall = null;
                InHostContext(first);
            }
        }
    }

    /// <summary>Creates the book and starts its background work. Waits for nothing.</summary>
    protected abstract void Open();

    /// <summary>Waits for as much as the start of the host should.</summary>
    protected virtual Task FinishStartAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    /// <summary>Undoes <see cref="Open"/>, if that has happened.</summary>
    protected abstract Task CloseAsync();

    /// <summary>The closing has outlasted the host's patience.</summary>
    protected virtual void OnAbandoned()
    {
    }

    private Task Begin()
    {
        _starting = Task.CompletedTask; // a constructor that calls the book must not start it again
        try
        {
            Open();
            _hasBegun = true;
        }
        catch (Exception e)
        {
            _starting = Task.FromException(e);
        }
        return _starting;
    }

    private Task Close()
    {
        lock (_gate)
            return _closing ??= CloseAsync();
    }

    private void InHostContext(Action start)
    {
        if (_context is { } context)
            ExecutionContext.Run(context, static start => ((Action)start!)(), start);
        else
            start();
    }
}
