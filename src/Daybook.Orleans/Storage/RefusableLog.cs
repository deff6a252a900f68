using System.Runtime.ExceptionServices;
using Daybook.Scheduling;
using Orleans.EventSourcing;

namespace Daybook.Orleans.Storage;

/// <summary>The log of an activation, as its storage sees it.</summary>
internal interface IRefusableLog
{
    /// <summary>Fails the calls that wait for the log, and ends the activation.</summary>
    /// <returns>False if no call waits. Nothing happens then, because a later event may still lead to a valid state.</returns>
    bool TryFail(DaybookException refusal);
}

/// <summary>Wraps the log of one of Orleans' own log-consistency providers, which cannot fail a call by itself. Only the grain's
/// scheduler uses it.</summary>
internal sealed class RefusableLog<TState, TEvent>(ILogViewAdaptor<TState, TEvent> inner, IGrainBase grain, Scheduler scheduler)
    : ILogViewAdaptor<TState, TEvent>, IRefusableLog
    where TState : new()
{
    private readonly Promise<bool> _failed = new(scheduler);
    private ExceptionDispatchInfo? _refusal;
    private int _waiting;
    private bool _hasDroppedEvents;
    private bool _isEnding;

    public TState TentativeView => Usable.TentativeView;

    public TState ConfirmedView => Readable.ConfirmedView;

    public int ConfirmedVersion => Readable.ConfirmedVersion;

    public IEnumerable<TEvent> UnconfirmedSuffix => _refusal is null ? inner.UnconfirmedSuffix : [];

    /// <summary>After a refused write the confirmed state is still true. After a refused read there may be none.</summary>
    private ILogViewAdaptor<TState, TEvent> Readable => _hasDroppedEvents ? inner : Usable;

    private ILogViewAdaptor<TState, TEvent> Usable
    {
        get
        {
            if (_refusal is not null)
                Deactivate();
            _refusal?.Throw();
            return inner;
        }
    }

    public bool TryFail(DaybookException refusal)
    {
        if (_waiting == 0)
            return false;
        (_refusal, _hasDroppedEvents) = (ExceptionDispatchInfo.Capture(refusal), inner.UnconfirmedSuffix.Any());
        _failed.TrySetResult(true);
        if (_hasDroppedEvents) // the first read fails the activation itself, and deactivating would hide its error
            Deactivate();
        return true;
    }

    public Task PreOnActivate() => inner.PreOnActivate();

    public Task PostOnActivate() => inner.PostOnActivate();

    public Task PostOnDeactivate()
    {
        _isEnding = true;
        return _refusal is null ? WaitAsync(inner.PostOnDeactivate()) : Task.CompletedTask;
    }

    public void Submit(TEvent entry) => Usable.Submit(entry);

    public void SubmitRange(IEnumerable<TEvent> entries) => Usable.SubmitRange(entries);

    public Task<bool> TryAppend(TEvent entry) => ResultOfAsync(Usable.TryAppend(entry));

    public Task<bool> TryAppendRange(IEnumerable<TEvent> entries) => ResultOfAsync(Usable.TryAppendRange(entries));

    public Task ConfirmSubmittedEntries() => WaitAsync(Usable.ConfirmSubmittedEntries());

    public Task Synchronize() => WaitAsync(Usable.Synchronize());

    public Task ClearLogAsync(CancellationToken cancellationToken) => WaitAsync(Usable.ClearLogAsync(cancellationToken));

    public Task<IReadOnlyList<TEvent>> RetrieveLogSegment(int fromVersion, int toVersion) =>
        inner.RetrieveLogSegment(fromVersion, toVersion);

    public void EnableStatsCollection() => inner.EnableStatsCollection();

    public void DisableStatsCollection() => inner.DisableStatsCollection();

    public LogConsistencyStatistics? GetStats() => inner.GetStats();

    private void Deactivate()
    {
        if (!_isEnding)
            grain.DeactivateOnIdle();
    }

    private async Task<bool> ResultOfAsync(Task<bool> operation)
    {
        await WaitAsync(operation);
        return await operation;
    }

    private async Task WaitAsync(Task operation)
    {
        _waiting++;
        await Task.WhenAny(operation, _failed.Task);
        _waiting--;
        if (!operation.IsCompleted)
            _refusal!.Throw();
        await operation;
    }
}
