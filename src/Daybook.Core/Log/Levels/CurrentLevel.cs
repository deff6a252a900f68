using Daybook.Coordination;
using Daybook.Scheduling;

namespace Daybook.Core.Log;

/// <summary>The level of a running book as this process last read it. It may be behind the stored level, but never ahead.</summary>
internal sealed class CurrentLevel(Opening<StoredBook> storage, Scheduler scheduler)
{
    private readonly Lock _lock = new();
    private readonly Signal _raised = new(scheduler);
    private volatile Version? _read;

    public Version Value => _read ?? storage.Value?.Level ?? BookLevels.V06;

    /// <summary>Whether the last read found a level that this release does not support.</summary>
    public bool IsTooNew { get; private set; }

    /// <summary>Reads the stored level.</summary>
    /// <exception cref="DaybookException"><see cref="ErrorCode.NewerFormat"/>: this release is too old for the book.</exception>
    public async ValueTask<StoredLevel> RefreshAsync(CancellationToken cancellationToken)
    {
        var book = await storage.OpenedAsync(cancellationToken).ConfigureAwait(false);
        try
        {
            var stored = await StoredLevel.ReadAsync(book.Coordinator, cancellationToken).ConfigureAwait(false);
            lock (_lock)
                (_read, IsTooNew) = (stored.Level > Value ? stored.Level : Value, false);
            _raised.Raise();
            return stored;
        }
        catch (DaybookException e) when (e.Code == ErrorCode.NewerFormat)
        {
            IsTooNew = true;
            throw;
        }
    }

    /// <summary>Whether the book has level 0.7.0. Until this process knows that, it reads the stored level.</summary>
    public async ValueTask<bool> IsFinalizedAsync(CancellationToken cancellationToken) =>
        Value >= BookLevels.V07 || (await RefreshAsync(cancellationToken).ConfigureAwait(false)).Level >= BookLevels.V07;

    /// <summary>Waits until the book has a higher level than the given one, and returns that.</summary>
    public async ValueTask<Version> AboveAsync(Version level, CancellationToken cancellationToken)
    {
        await _raised.WaitForAsync(() => Value > level, cancellationToken).ConfigureAwait(false);
        return Value;
    }
}
