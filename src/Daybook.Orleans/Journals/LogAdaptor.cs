using Daybook.Orleans.Storage;
using Daybook.Scheduling;
using Orleans.EventSourcing;

namespace Daybook.Orleans.Journals;

/// <summary>Makes the log of each activation of a <c>JournaledGrain</c>.</summary>
internal sealed class LogProvider(GrainBook book, CheckedSerializer serializer, GrainEventCodec codec, CancellationToken hostStopping)
    : ILogViewAdaptorFactory
{
    public bool UsesStorageProvider => false;

    public ILogViewAdaptor<TLogView, TLogEntry> MakeLogViewAdaptor<TLogView, TLogEntry>(
        ILogViewAdaptorHost<TLogView, TLogEntry> hostGrain, TLogView initialState, string grainTypeName,
        global::Orleans.Storage.IGrainStorage? grainStorage, ILogConsistencyProtocolServices services)
        where TLogView : class, new()
        where TLogEntry : class =>
        new LogAdaptor<TLogView, TLogEntry>(
            new(book, serializer, hostGrain, initialState, services) { HostStopping = hostStopping }, book, codec);
}

/// <summary>
/// The log as a <c>JournaledGrain</c> calls it. It does not derive from Orleans' <c>PrimaryBasedLogViewAdaptor</c>, which cannot fail a
/// single write (docs/design/integrations.md#orleans-grains).
/// </summary>
internal sealed class LogAdaptor<TState, TEvent>(LogWorker<TState, TEvent> worker, GrainBook book, GrainEventCodec codec)
    : ILogViewAdaptor<TState, TEvent>
    where TState : class, new()
    where TEvent : class
{
    private BookCatalog? _catalog;

    public TState TentativeView => Counted(nameof(TentativeView)).Readable().Tentative;

    public TState ConfirmedView => Counted(nameof(ConfirmedView)).Readable().Log.State;

    public int ConfirmedVersion => Counted(nameof(ConfirmedVersion)).Readable().Log.Version;

    public IEnumerable<TEvent> UnconfirmedSuffix => worker.Pending.Originals().Where(e => e is not GrainLogCleared).Cast<TEvent>();

    public async Task PreOnActivate() => _catalog = await book.CatalogAsync(CancellationToken.None);

    public Task PostOnActivate()
    {
        worker.Start();
        return Task.CompletedTask;
    }

    public Task PostOnDeactivate() => worker.StopAsync();

    public void Submit(TEvent entry) => Add(nameof(Submit), [entry], null);

    public void SubmitRange(IEnumerable<TEvent> entries) => Add(nameof(SubmitRange), entries, null);

    public Task<bool> TryAppend(TEvent entry) => AddConditional(nameof(TryAppend), [entry]);

    public Task<bool> TryAppendRange(IEnumerable<TEvent> entries) => AddConditional(nameof(TryAppendRange), entries);

    public Task ConfirmSubmittedEntries() => Counted(nameof(ConfirmSubmittedEntries)).Readable().FlushAsync(reads: false);

    public Task Synchronize() => Counted("SynchronizeNow").FlushAsync(reads: true);

    public Task<IReadOnlyList<TEvent>> RetrieveLogSegment(int fromVersion, int toVersion) => worker.Log.ReadAsync(fromVersion, toVersion);

    public Task ClearLogAsync(CancellationToken cancellationToken)
    {
        cancellationToken.ThrowIfCancellationRequested();
        worker.Readable().Add(new Submission(Encode([new GrainLogCleared()]), book.Time.GetTimestamp()));
        return worker.FlushAsync(reads: false).WaitAsync(cancellationToken);
    }

    public void EnableStatsCollection() => worker.Statistics = new LogStatistics();

    public void DisableStatsCollection() => worker.Statistics = null;

    public LogConsistencyStatistics? GetStats() => worker.Statistics?.Values;

    private Task<bool> AddConditional(string call, IEnumerable<TEvent> events)
    {
        var result = new Promise<bool>(book.Scheduler);
        Add(call, events, result);
        return result.Task;
    }

    /// <summary>Serializes the events now, so that the call that raised a bad one fails and the state stays as it is.</summary>
    private void Add(string call, IEnumerable<TEvent> events, Promise<bool>? result)
    {
        var submission = new Submission(Encode(events), book.Time.GetTimestamp())
        {
            Condition = result is null ? null : (worker.Log.Head + worker.Pending.Count, result),
        };
        if (submission.Bytes > book.Limits.MaxRecordBytes)
            throw new DaybookException(ErrorCode.TooLarge,
                $"The events that were raised together for '{worker.Log.Stream}' have {submission.Bytes} bytes; the limit is " +
                $"{book.Limits.MaxRecordBytes} (option {nameof(DaybookOptions)}.{nameof(DaybookOptions.MaxRecordBytes)}).");
        if (submission.Events.Length > 0)
            Counted(call).Readable().Add(submission);
        else
            result?.TrySetResult(true);
    }

    private RaisedEvent[] Encode(IEnumerable<object> events)
    {
        var catalog = _catalog ?? throw new InvalidOperationException("A grain cannot raise events before OnActivateAsync is called.");
        return [.. events.Select(e => codec.Encode(e ?? throw new ArgumentNullException(nameof(events)), catalog, worker.Log.Stream))];
    }

    private LogWorker<TState, TEvent> Counted(string call)
    {
        worker.Statistics?.Called(call);
        return worker;
    }
}
