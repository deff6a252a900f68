using System.Collections.Concurrent;
using Daybook.Ledgers;
using Daybook.Scheduling;

namespace Daybook.Testing.Faults;

/// <summary>Wraps a ledger store (the storage for append-only logs), so that a test can delay, fail or lose its writes.</summary>
/// <remarks>
/// It can hold back, fail or lose appends, hold back acknowledgements, or violate the contract to test a checker. Held appends of all
/// ledgers form one queue. If the store orders across ledgers, no append overtakes a held one.
/// </remarks>
/// <param name="inner">The store to wrap.</param>
/// <param name="scheduler">The scheduler that runs the continuations of held appends, or null for the thread pool.</param>
public sealed class FaultyLedgerStore(ILedgerStore inner, Scheduler? scheduler = null) : ILedgerStore, IPurgingStore
{
    private readonly HeldAppends _held = new(scheduler ?? Scheduler.ThreadPool);
    private readonly ConcurrentDictionary<LedgerId, LedgerFaults> _faults = [];
    private readonly LedgerFaults _everywhere = new();
    private readonly HashSet<LedgerId> _ended = [];
    private int _losses;

    /// <inheritdoc/>
    public int MaxEntryBytes => inner.MaxEntryBytes;

    /// <inheritdoc/>
    public bool OrdersAcrossLedgers => inner.OrdersAcrossLedgers;

    /// <inheritdoc/>
    public bool ListsLocally => inner.ListsLocally;

    ValueTask IPurgingStore.PurgeAsync(CancellationToken cancellationToken) =>
        (inner as IPurgingStore)?.PurgeAsync(cancellationToken) ?? default;

    /// <summary>
    /// Whether to simulate broken fencing: a ledger's old writer can still append after a new owner has taken over. Default false.
    /// </summary>
    /// <remarks>Recovery reports the ledger's last entry, but does not close the ledger.</remarks>
    public bool DropFence { get; set; }

    /// <summary>
    /// Whether to simulate a buggy store that reports success before data is written. It affects only appends paused by <see cref="Hold"/>.
    /// Default false.
    /// </summary>
    /// <remarks>Those appends succeed immediately, although <see cref="LoseHeld"/> can still discard them.</remarks>
    public bool AcknowledgeEarly { get; set; }

    /// <summary>
    /// Makes appends throw the exception that this function creates. They throw synchronously, whereas a correct store returns a failed
    /// task. Default null: disabled.
    /// </summary>
    public Func<Exception>? ThrowFromAppends { get; set; }

    /// <summary>
    /// Simulates hanging reads: every read of an entry waits for this task, even if the read is cancelled. Default null: disabled.
    /// </summary>
    public Task? StuckReads { get; set; }

    /// <summary>
    /// Makes reads fail. The function receives a ledger's id and returns the exception to throw, or null to allow the read. Default null:
    /// disabled.
    /// </summary>
    public Func<LedgerId, Exception?>? ThrowFromReads { get; set; }

    /// <summary>The number of appends that are currently paused by <see cref="Hold"/> or <see cref="HoldAcknowledgements"/>.</summary>
    public int HeldCount => _held.Count;

    /// <summary>Pauses new appends: they write nothing and do not complete until you call <see cref="Release"/>.</summary>
    /// <param name="ledger">Null for every ledger.</param>
    public void Hold(LedgerId? ledger = null) => For(ledger).Holds = HoldMode.Writes;

    /// <summary>
    /// Delays the responses to new appends: their entries are written, but their tasks do not complete until you call
    /// <see cref="Release"/>.
    /// </summary>
    /// <param name="ledger">Null for every ledger.</param>
    public void HoldAcknowledgements(LedgerId? ledger = null) => For(ledger).Holds = HoldMode.Acknowledgements;

    /// <summary>
    /// Resumes, in order, the appends paused by <see cref="Hold"/> or <see cref="HoldAcknowledgements"/>, and stops pausing new ones.
    /// </summary>
    /// <param name="ledger">Null for every ledger.</param>
    public void Release(LedgerId? ledger = null)
    {
        For(ledger).Holds = HoldMode.None;
        _held.Release(ledger, int.MaxValue);
    }

    /// <summary>Resumes the given number of paused appends, oldest first; one by default. The others stay paused.</summary>
    public void ReleaseNext(int count = 1)
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(count, 1);
        _held.Release(ledger: null, count);
    }

    /// <summary>
    /// Waits until the given number of appends have been paused by <see cref="Hold"/> or <see cref="HoldAcknowledgements"/>.
    /// </summary>
    public Task WhenHeldAsync(int count, CancellationToken cancellationToken = default)
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(count, 1);
        return _held.WhenCountAsync(count, cancellationToken);
    }

    /// <summary>
    /// Simulates a crash that loses the appends paused by <see cref="Hold"/>. Pass a number to let that many of the oldest appends succeed
    /// first; the default is 0.
    /// </summary>
    /// <remarks>
    /// The rest fail with <see cref="ErrorCode.StoreFailed"/>, as do later appends by their writers. If the store orders across ledgers,
    /// all existing writers fail, because nothing may become durable after a lost append.
    /// </remarks>
    public void LoseHeld(int keep = 0)
    {
        lock (Order)
        {
            _held.Release(ledger: null, keep);
            _held.FailAll();
            _losses++;
        }
    }

    /// <summary>
    /// Makes appends fail from now on with <c>InDoubtException</c>, so the caller cannot tell whether the entry was written.
    /// </summary>
    /// <param name="ledger">Null for every ledger.</param>
    /// <param name="written">Whether the first failed append is still written.</param>
    public void FailAppends(LedgerId? ledger = null, bool written = false) =>
        For(ledger).Failure = written ? AppendFailure.Written : AppendFailure.NotWritten;

    /// <summary>
    /// Stops the append failures that <see cref="FailAppends"/> injects. A ledger writer that has already failed keeps failing.
    /// </summary>
    /// <param name="ledger">Null for every ledger.</param>
    public void StopFailing(LedgerId? ledger = null) => For(ledger).Failure = AppendFailure.None;

    /// <inheritdoc/>
    public async ValueTask<ILedgerWriter> CreateAsync(ReadOnlyMemory<byte> metadata = default,
        CancellationToken cancellationToken = default) =>
        new FaultyLedgerWriter(await inner.CreateAsync(metadata, cancellationToken), this, _held);

    /// <inheritdoc/>
    public async ValueTask<ILedgerWriter> CreateAtAsync(
        LedgerId ledger, ReadOnlyMemory<byte> metadata = default, CancellationToken cancellationToken = default) =>
        new FaultyLedgerWriter(await inner.CreateAtAsync(ledger, metadata, cancellationToken), this, _held);

    /// <inheritdoc/>
    public async ValueTask<ILedgerReader> OpenAsync(LedgerId ledger, CancellationToken cancellationToken = default) =>
        new FaultyLedgerReader(await inner.OpenAsync(ledger, cancellationToken), this, _held);

    /// <inheritdoc/>
    public async ValueTask<ILedgerReader> RecoverAsync(LedgerId ledger, CancellationToken cancellationToken = default)
    {
        if (DropFence)
            return new FrozenLedgerReader(await inner.OpenAsync(ledger, cancellationToken));
        End(ledger);
        return new FaultyLedgerReader(await inner.RecoverAsync(ledger, cancellationToken), this, _held);
    }

    /// <inheritdoc/>
    public ValueTask DeleteAsync(LedgerId ledger, CancellationToken cancellationToken = default)
    {
        End(ledger);
        return inner.DeleteAsync(ledger, cancellationToken);
    }

    /// <inheritdoc/>
    public IAsyncEnumerable<LedgerId> ListAsync(CancellationToken cancellationToken = default) => inner.ListAsync(cancellationToken);

    /// <summary>Held while an append is accepted or lost, so that on an ordered store no append slips in after one that is being
    /// lost.</summary>
    internal Lock Order { get; } = new();

    /// <summary>Counts the losses that end every writer there is; those of an unordered store end only the writers that lost
    /// something.</summary>
    internal int Losses => OrdersAcrossLedgers ? _losses : 0;

    internal HoldMode HoldsOf(LedgerId ledger)
    {
        if (OrdersAcrossLedgers && _held.AnyUnwritten)
            return HoldMode.Writes;
        return (HoldMode)Math.Max((int)_everywhere.Holds, (int)For(ledger).Holds);
    }

    internal AppendFailure FailureOf(LedgerId ledger) =>
        (AppendFailure)Math.Max((int)_everywhere.Failure, (int)For(ledger).Failure);

    /// <summary>Whether an append must be refused in its call: on an ordered store one that is accepted is never refused later.</summary>
    internal bool IsEnded(LedgerId ledger) => _ended.Contains(ledger);

    /// <summary>On an ordered store the fence or deletion takes its place behind everything accepted before it.</summary>
    private void End(LedgerId ledger)
    {
        if (!OrdersAcrossLedgers)
            return;
        lock (Order)
        {
            _held.WriteAll();
            _ended.Add(ledger);
        }
    }

    private LedgerFaults For(LedgerId? ledger) => ledger is { } id ? _faults.GetOrAdd(id, _ => new LedgerFaults()) : _everywhere;
}
