using Daybook.Coordination;
using Daybook.Core.Log;
using Daybook.Core.Model;
using Daybook.Core.Partition;
using Daybook.Core.Rpc;
using Daybook.Scheduling;
using Microsoft.Extensions.Logging;

namespace Daybook.Core.Features;

/// <summary>
/// Carries out the unfinished orders in the background. It reads them after each takeover and when it is woken, and is idle while there are
/// none. While it knows one, it keeps waking the owners in other processes, so an order never depends on the caller that placed it.
/// </summary>
internal sealed partial class RemovalWorker : IRemovals, IAsyncDisposable
{
    private static readonly Backoff s_pauses = new(TimeSpan.FromMilliseconds(50), TimeSpan.FromSeconds(5));
    private static readonly TimeSpan s_afterTakeover = TimeSpan.FromSeconds(1);

    private readonly CancellationTokenSource _closing = new();
    private readonly RemovalHost _host;
    private readonly CurrentLevel _level;
    private readonly RemovalPass _pass;
    private readonly Signal _signal;
    private readonly ILogger _logger;
    private Task _running = Task.CompletedTask;
    private Task _wakingOthers = Task.CompletedTask;
    private List<RemovalOrder> _known = [];
    private volatile bool _isWoken;
    private volatile bool _hasTakenOver;

    /// <param name="host">The book.</param>
    /// <param name="level">Its level.</param>
    /// <param name="kinds">Creates what an order removes from a partition.</param>
    public RemovalWorker(RemovalHost host, CurrentLevel level, Func<RemovalOrder, RemovalContext, Removal> kinds)
    {
        (_host, _level, _signal) = (host, level, new Signal(host.Scheduler));
        _logger = host.Services.Logging.CreateLogger(LogCategories.Partitions);
        _pass = new RemovalPass(host, (order, partition) =>
        {
            var context = new RemovalContext(host, partition);
            return new RemovalRun(order, kinds(order, context), context, Store) { AfterRewrite = AfterRewrite };
        });
    }

    /// <summary>Is awaited after the last rewrite in a partition, for a read model that mirrors the journal. It may be called again.
    /// </summary>
    public Func<PartitionOwner, CancellationToken, ValueTask> AfterRewrite { get; set; } = static (_, _) => default;

    public RemovalHost Host => _host;

    /// <summary>Why an order makes no progress here; null if none is stuck.</summary>
    public string? Trouble { get; private set; }

    private RemovalStore Store => field ??= new(_host.Storage.Value!.Coordinator, _host.Partitions.Map);

    public void Start() => _running = RunAsync(_closing.Token);

    /// <summary>Notes a new owner in this process.</summary>
    public void Owned()
    {
        _hasTakenOver = true;
        _signal.Raise();
    }

    public void Wake()
    {
        _isWoken = true;
        _signal.Raise();
    }

    public async ValueTask<bool> TryPlaceAsync(RemovalOrder order, CancellationToken cancellationToken)
    {
        var stored = await _level.RefreshAsync(cancellationToken).ConfigureAwait(false);
        BookLevels.Require(stored.Level, BookLevels.V03, $"A {order.Kind}");
        try
        {
            var placed = order with { Token = _host.Scheduler.NewId(), Book = _host.Storage.Value!.Id };
            return await Store.TryPlaceAsync(placed, CancellationToken.None).ConfigureAwait(false);
        }
        finally
        {
            Wake(); // a write that failed may have taken effect
        }
    }

    public async ValueTask<RemovalStatus[]> ListAsync(CancellationToken cancellationToken)
    {
        await _host.Storage.OpenedAsync(cancellationToken).ConfigureAwait(false);
        var orders = await Store.ListAsync(cancellationToken).ConfigureAwait(false);
        if (orders.Count > _known.Count)
            Wake();
        return await Task.WhenAll(orders.Select(order => Store.StatusAsync(order, cancellationToken).AsTask())).ConfigureAwait(false);
    }

    public async ValueTask DisposeAsync()
    {
        if (_closing.IsCancellationRequested)
            return;
        await _host.Scheduler.CancelAsync(_closing).ConfigureAwait(false);
        await _running.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        _closing.Dispose();
    }

    private async Task RunAsync(CancellationToken closing)
    {
        AmbientTenant.LeaveAll();
        while (true)
        {
            await _signal.WaitForAsync(() => _isWoken || _hasTakenOver, closing).ConfigureAwait(false);
            await PauseAsync(s_afterTakeover, closing).ConfigureAwait(false); // one read serves the takeovers of all partitions
            for (var passes = 1; await TryPassAsync(closing).ConfigureAwait(false); passes++)
            {
                await _host.Scheduler.DelayAsync(s_pauses.After(1), _host.Time, closing).ConfigureAwait(false);
                await PauseAsync(s_pauses.After(passes), closing).ConfigureAwait(false);
            }
        }
    }

    private async Task PauseAsync(TimeSpan pause, CancellationToken closing)
    {
        using var over = CancellationTokenSource.CreateLinkedTokenSource(closing);
        var woken = _signal.WaitForAsync(() => _isWoken, over.Token).AsTask();
        await Task.WhenAny(woken, _host.Scheduler.DelayAsync(pause, _host.Time, over.Token)).ConfigureAwait(false);
        await _host.Scheduler.CancelAsync(over).ConfigureAwait(false);
        closing.ThrowIfCancellationRequested();
    }

    /// <returns>Whether there may be work left.</returns>
    private async ValueTask<bool> TryPassAsync(CancellationToken closing)
    {
        (_isWoken, _hasTakenOver, _pass.Trouble) = (false, false, null);
        try
        {
            var orders = await Store.ListAsync(closing).ConfigureAwait(false);
            if (_known.Except(orders).Any())
                (_host.Partitions as RoutedPartitions)?.Remote.Folds.Forget();
            _pass.KeepOnly(_known = orders);
            foreach (var order in orders)
                await ContinueAsync(order, closing).ConfigureAwait(false);
            Trouble = _pass.Trouble;
            return orders.Count > 0;
        }
        catch (Exception e) when (!closing.IsCancellationRequested) // a store may throw anything
        {
            var isLasting = _known.Count > 0 || e is DaybookException { Code: ErrorCode.Corrupted or ErrorCode.NewerFormat };
            Trouble = isLasting ? $"The records of removals cannot be read or written: {ExceptionText.Of(e)}" : null;
            return true;
        }
    }

    private async ValueTask ContinueAsync(RemovalOrder order, CancellationToken closing)
    {
        if (_wakingOthers.IsCompleted)
            _wakingOthers = WakeOthersAsync(closing);
        var progress = await _pass.RunAsync(Store, order, closing).ConfigureAwait(false);
        if (!Array.TrueForAll(progress, each => each.Step == RemovalStep.Done))
            return;
        await Store.CompleteAsync(order, closing).ConfigureAwait(false);
        LogDone(_logger, order.Kind, order.Id);
    }

    /// <summary>It ends with a pause, so that two processes do not keep waking each other.</summary>
    private async Task WakeOthersAsync(CancellationToken closing)
    {
        var others = _host.Partitions.Map.All.Where(partition => !_host.Local.Router.Owns(partition)).ToList();
        if (others.Count == 0 || _host.Partitions is LocalPartitionClient)
            return;
        Task waking = Task.WhenAll(others.Select(async partition =>
            await _host.Partitions.QueryAsync(new PlaceRemovalQuery(partition, null), closing).ConfigureAwait(false)));
        await waking.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await _host.Scheduler.DelayAsync(s_afterTakeover, _host.Time, closing).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }

    [LoggerMessage(1370, LogLevel.Information, "The {Kind} {Id} is complete")]
    private static partial void LogDone(ILogger logger, string kind, string id);
}
