using System.Runtime.CompilerServices;
using Daybook.Ledgers;
using Daybook.Scheduling;

namespace Daybook.Memory;

/// <summary>One ledger in memory, and the view of it that readers get.</summary>
internal sealed class MemoryLedger(LedgerId id, ReadOnlyMemory<byte> metadata, int maxEntryBytes, Scheduler scheduler) : ILedgerReader
{
    private enum State
    {
        Open,
        Closed,
        Fenced,
        Deleted,
    }

    private readonly Lock _lock = new();
    private readonly List<byte[]> _entries = [];
    private readonly Signal _changed = new(scheduler);
    private State _state;

    public LedgerId Id => id;

    public ReadOnlyMemory<byte> Metadata => metadata;

    public bool IsClosed => _state is State.Closed or State.Fenced;

    public EntryId LastAddConfirmed
    {
        get
        {
            lock (_lock)
                return new EntryId(_entries.Count - 1);
        }
    }

    public EntryId Append(ReadOnlyMemory<byte> entry)
    {
        if (entry.Length > maxEntryBytes)
            throw LedgerErrors.TooLarge(id, entry.Length, maxEntryBytes);
        EntryId appended;
        lock (_lock)
        {
            ThrowUnlessOpen();
            _entries.Add(entry.ToArray());
            appended = new EntryId(_entries.Count - 1);
        }
        _changed.Raise();
        return appended;
    }

    /// <summary>Closes for the writer. A ledger that somebody recovered ends where the writer ended, so that is no error.</summary>
    public void Close() => Change(State.Closed);

    /// <summary>Closes for a later owner.</summary>
    public void Fence() => Change(State.Fenced);

    public void Delete() => Change(State.Deleted);

    public ValueTask<LedgerEntry> ReadAsync(EntryId entry, CancellationToken cancellationToken = default)
    {
        cancellationToken.ThrowIfCancellationRequested();
        lock (_lock)
        {
            ThrowIfDeleted();
            return entry.Value >= 0 && entry.Value < _entries.Count
                ? ValueTask.FromResult(new LedgerEntry(entry, _entries[(int)entry.Value]))
                : ValueTask.FromException<LedgerEntry>(LedgerErrors.NoSuchEntry(id, entry, new EntryId(_entries.Count - 1)));
        }
    }

    public async IAsyncEnumerable<LedgerEntry> ReadAsync(
        EntryId first, EntryId last, [EnumeratorCancellation] CancellationToken cancellationToken = default)
    {
        for (var entry = first; entry <= last; entry = entry.Next)
            yield return await ReadAsync(entry, cancellationToken);
    }

    public async ValueTask<bool> WaitAsync(EntryId entry, CancellationToken cancellationToken = default)
    {
        await _changed.WaitForAsync(() => CanSay(entry), cancellationToken).ConfigureAwait(false);
        return entry <= LastAddConfirmed;
    }

    private bool CanSay(EntryId entry)
    {
        lock (_lock)
        {
            ThrowIfDeleted();
            return entry.Value < _entries.Count || _state != State.Open;
        }
    }

    private void Change(State state)
    {
        lock (_lock)
        {
            if (state != State.Deleted)
                ThrowIfDeleted();
            if (_state == State.Open || state == State.Deleted)
                _state = state;
        }
        _changed.Raise();
    }

    private void ThrowIfDeleted()
    {
        if (_state == State.Deleted)
            throw LedgerErrors.NoSuchLedger(id);
    }

    private void ThrowUnlessOpen()
    {
        ThrowIfDeleted();
        if (_state == State.Fenced)
            throw LedgerErrors.Fenced(id);
        if (_state == State.Closed)
            throw LedgerErrors.Closed(id);
    }
}
