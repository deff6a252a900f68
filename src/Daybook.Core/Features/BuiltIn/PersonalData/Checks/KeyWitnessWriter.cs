using Daybook.Core.Log;
using Daybook.Scheduling;
using Daybook.Subjects;

namespace Daybook.Core.Features;

/// <summary>Adds the changes of a key store to the book's <see cref="KeyWitnesses"/>. Changes that arrive during a write share the next
/// one.</summary>
internal sealed class KeyWitnessWriter(CheckedBook book)
{
    private readonly Lock _lock = new();
    private readonly AsyncLock _writing = new(book.Scheduler);
    private KeyWitnesses _pending = KeyWitnesses.None;
    private volatile bool _mayCreate;

    /// <summary>Allows the record to be created. Call it only for a store that has every key, since the record vouches for that.</summary>
    public void AllowCreating() => _mayCreate = true;

    /// <summary>Writes changes. Those that are not written are kept for the next call.</summary>
    public async Task AddAsync(IReadOnlyList<SubjectKey> changed, CancellationToken cancellationToken)
    {
        lock (_lock)
            _pending = _pending.With(changed);
        using var turn = await _writing.EnterAsync(cancellationToken).ConfigureAwait(false);
        KeyWitnesses pending;
        lock (_lock)
            (pending, _pending) = (_pending, KeyWitnesses.None);
        var isWritten = pending.IsEmpty();
        try
        {
            isWritten = isWritten || await TryWriteAsync(pending, cancellationToken).ConfigureAwait(false);
        }
        finally
        {
            lock (_lock)
                _pending = isWritten ? _pending : pending.With(_pending);
        }
    }

    private async Task<bool> TryWriteAsync(KeyWitnesses changes, CancellationToken cancellationToken)
    {
        byte[]? written = null;
        await CheckRecords.Keys.ChangeAsync(
            await book.CoordinatorAsync(cancellationToken).ConfigureAwait(false),
            record => written = (CheckRecords.Parse(record, WitnessJson.Default.KeyWitnesses) ?? (_mayCreate ? KeyWitnesses.None : null))
                ?.With(changes).ToBytes(),
            cancellationToken).ConfigureAwait(false);
        return written is not null;
    }
}
