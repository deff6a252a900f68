using Daybook.Embedded.Files;
using Daybook.Scheduling;

namespace Daybook.Embedded.Coordination;

/// <summary>Keeps a <see cref="CoordinationState"/> durable. Changes that arrive together share a write, and
/// nobody sees a state that is not durable.</summary>
internal sealed class CoordinationStore : IAsyncDisposable
{
    private readonly DataFolder _folder;
    private readonly Scheduler _scheduler;
    private readonly AsyncLock _turn;
    private readonly Lock _lock = new();
    private List<Change> _queued = [];
    private DaybookException? _refusal;
    private volatile CoordinationState _state;

    public CoordinationStore(DataFolder folder, Scheduler scheduler)
    {
        _scheduler = scheduler;
        _turn = new AsyncLock(scheduler);
        _folder = folder;
        File = new RecordsFile(folder);
        _state = File.Load(scheduler.NewId);
        folder.Tidy();
    }

    public RecordsFile File { get; }

    /// <summary>What is durable.</summary>
    public ValueTask<CoordinationState> StateAsync() => _refusal is null ? new(_state) : new(ApplyAsync(state => state));

    /// <summary>Applies a change and makes it durable.</summary>
    /// <param name="change">Returns the next state.</param>
    /// <param name="key">The record that it changes, if any.</param>
    /// <param name="lease">The lease that it changes, if any.</param>
    /// <returns>The state right after this change.</returns>
    /// <exception cref="DaybookException">What the change threw; or, as <see cref="InDoubtException"/>, a write that failed. The next call
    /// reads the file again and writes it anew before it does anything else, as an opening would; while that fails,
    /// so does the call.</exception>
    public async Task<CoordinationState> ApplyAsync(
        Func<CoordinationState, CoordinationState> change, string? key = null, string? lease = null)
    {
        var queued = new Change(change, _scheduler) { Key = key, Lease = lease };
        lock (_lock)
            _queued.Add(queued);
        using (await _turn.EnterAsync())
        {
            await _scheduler.YieldAsync(); // the caller must not wait for the device
            if (!queued.Done.IsSettled)
                ApplyQueued();
        }
        return await queued.Done.Task;
    }

    /// <summary>Rewrites the file without the earlier values of its records.</summary>
    public async ValueTask PurgeAsync(CancellationToken cancellationToken)
    {
        using var turn = await _turn.EnterAsync(cancellationToken);
        await _scheduler.YieldAsync();
        Mend();
        if (_refusal is { } refusal)
            throw refusal;
        try
        {
            File.Compact(_state);
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            throw _refusal = Stopped(failure);
        }
    }

    /// <summary>Refuses everything from now on, once what runs has ended.</summary>
    public async ValueTask DisposeAsync()
    {
        using (await _turn.EnterAsync())
        {
            if (_refusal is null)
                File.Close(_state);
            _refusal ??= new DaybookException(ErrorCode.Closed, "The coordinator is closed.");
        }
        _folder.Dispose();
    }

    private void ApplyQueued()
    {
        List<Change> changes;
        lock (_lock)
            (changes, _queued) = (_queued, []);
        Mend();
        var (before, after) = (_state, _state);
        foreach (var change in changes)
            after = change.Try(after, _refusal);
        try
        {
            if (after != before)
                File.Write(after, changes.Select(change => change.Lease), changes.Select(change => change.Key));
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            Stop(failure, changes);
            return;
        }
        _state = after;
        changes.ForEach(change => change.Succeed());
    }

    /// <summary>After a failed write nobody knows which state the file holds, so it is read;
    /// nothing of it counts before it was written once more.</summary>
    private void Mend()
    {
        if (_refusal is not { Code: ErrorCode.StoreFailed })
            return;
        try
        {
            (_state, _refusal) = (File.Mend(), null);
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            _refusal = Stopped(failure);
        }
    }

    private DaybookException Stopped(Exception failure) =>
        new(ErrorCode.StoreFailed, $"The coordinator cannot write to '{_folder.Path}': {failure.Message}", failure);

    private void Stop(Exception failure, List<Change> changes)
    {
        if (!_folder.IsReadOnly) // there the file is unchanged, so reads can go on
            _refusal = Stopped(failure);
        var inDoubt = new InDoubtException(
            ErrorCode.StoreFailed, $"A write to '{File.Path}' failed; it may or may not have taken effect: {failure.Message}", failure);
        changes.ForEach(change => change.Done.TrySetException(inDoubt));
    }

    private sealed class Change(Func<CoordinationState, CoordinationState> apply, Scheduler scheduler)
    {
        private CoordinationState? _after;

        public string? Key { get; init; }

        public string? Lease { get; init; }

        public Promise<CoordinationState> Done { get; } = new(scheduler);

        public CoordinationState Try(CoordinationState state, DaybookException? refusal)
        {
            try
            {
                return _after = refusal is null ? apply(state) : throw refusal;
            }
            catch (DaybookException refused)
            {
                Done.TrySetException(refused);
                return state;
            }
        }

        public void Succeed()
        {
            if (_after is not null)
                Done.TrySetResult(_after);
        }
    }
}
