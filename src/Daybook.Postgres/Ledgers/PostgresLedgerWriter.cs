using Daybook.Ledgers;
using Daybook.Scheduling;

namespace Daybook.Postgres.Ledgers;

/// <summary>Numbers the entries of one ledger, and hands them to the lane in which the ledger was created.</summary>
[Unsupervised("The commit path: appends and the next creation of a ledger get the errors.")]
internal sealed class PostgresLedgerWriter(LedgerState ledger, AppendLane lane, LedgerWriters writers, Scheduler scheduler)
    : ILedgerWriter, ITrialWriter, IDeferringWriter
{
    private readonly Lock _lock = new();
    private Func<LedgerId, DaybookException>? _stopped;
    private Task _lastAppend = Task.CompletedTask;
    private EntryId _next;
    private long _confirmed = EntryId.None.Value;
    private volatile bool _isReleased;
    private bool _isClosed;

    public LedgerId Id => ledger.Id;

    public Guid Token => ledger.Token;

    /// <summary>Whether its id is beyond the counter of ids, which then cannot tell a deleted ledger from a lost one.</summary>
    public bool IsRelocated { get; init; }

    public bool IsTrial { get; set; }

    public EntryId LastAddConfirmed => new(Volatile.Read(ref _confirmed));

    /// <summary>Whether its user is done with it, or was replaced by a recovery or a deletion in this process.</summary>
    public bool IsReleased => _isReleased;

    public Task<EntryId> AppendAsync(ReadOnlyMemory<byte> entry) => AppendAsync(entry, isDeferred: false);

    public Task<EntryId> AppendDeferredAsync(ReadOnlyMemory<byte> entry) => AppendAsync(entry, isDeferred: true);

    public void Flush() => lane.Flush();

    public async ValueTask CloseAsync(CancellationToken cancellationToken = default)
    {
        await StopAsync(LedgerErrors.Closed).WaitAsync(cancellationToken).ConfigureAwait(false);
        if (_isClosed)
            return;
        // Even with nothing lost here: a journal that moves on to a new ledger must not carry what it has learned into the next lane.
        if (lane.Failure is { } failure)
            throw EndedByOthers() ?? LedgerFailures.WriterEnded(Id, failure);
        await writers.CloseAsync(this, cancellationToken).ConfigureAwait(false);
        _isClosed = true;
    }

    public ValueTask DisposeAsync()
    {
        _ = writers.ForgetAsync(this, ReleaseAsync(LedgerErrors.Closed));
        return ValueTask.CompletedTask;
    }

    /// <summary>Rejects later appends, and marks the writer as released.</summary>
    /// <returns>Completes when the accepted appends have succeeded or failed.</returns>
    public Task ReleaseAsync(Func<LedgerId, DaybookException> why)
    {
        var settled = StopAsync(why);
        _isReleased = true;
        return settled;
    }

    public void MarkDeleted() => ledger.MarkDeleted();

    public void Confirm(EntryId last)
    {
        Volatile.Write(ref _confirmed, last.Value);
        ledger.Advance(last, isClosed: false);
    }

    /// <summary>The error for a ledger that is known to be fenced or deleted; null for others.</summary>
    public DaybookException? EndedByOthers() =>
        ledger.IsDeleted ? LedgerErrors.NoSuchLedger(Id) : ledger.IsClosed ? LedgerErrors.Fenced(Id) : null;

    private Task<EntryId> AppendAsync(ReadOnlyMemory<byte> entry, bool isDeferred)
    {
        if (entry.Length > PostgresLedgerStore.EntryLimit)
            return Task.FromException<EntryId>(LedgerErrors.TooLarge(Id, entry.Length, PostgresLedgerStore.EntryLimit));
        lock (_lock)
        {
            if ((ledger.IsDeleted ? LedgerErrors.NoSuchLedger(Id) : _stopped?.Invoke(Id) ?? EndedByOthers()) is { } error)
                return Task.FromException<EntryId>(error);
            var append = new PendingAppend(this, _next, entry, scheduler);
            if (!lane.TryAccept(append, isDeferred))
                return Task.FromException<EntryId>(LedgerFailures.WriterEnded(Id, lane.Failure!));
            (_next, _lastAppend) = (_next.Next, append.Task);
            return append.Task;
        }
    }

    private async Task StopAsync(Func<LedgerId, DaybookException> why)
    {
        Task last;
        lock (_lock)
            (_stopped, last) = (_stopped ?? why, _lastAppend);
        Flush();
        await last.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }
}
