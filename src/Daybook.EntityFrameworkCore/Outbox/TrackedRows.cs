using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Storage;

namespace Daybook.EntityFrameworkCore;

/// <summary>The rows that a context tracks, and what a retry does to them.</summary>
internal sealed class TrackedRows(DbContext context)
{
    private const int MostUnreported = 1000;

    private readonly List<QueuedRow> _rows = [];
    private readonly Dictionary<Guid, QueuedRow> _byId = [];
    private readonly Dictionary<Guid, QueuedRow> _discarded = []; // reported later, since a retry may queue them again
    private readonly Dictionary<Guid, QueuedRow> _unrepeated = []; // queued before _strategy, and saved in a transaction inside it
    private ExecutionStrategy? _strategy;

    public bool IsEmpty => _rows.Count == 0 && _unrepeated.Count == 0;

    public List<QueuedRow> Unsaved() => _rows.FindAll(row => row.State == EntityState.Added);

    public bool HasUnsavedKey() => _rows.Exists(row => row.Key is not null && row.State == EntityState.Added);

    /// <summary>Replaces an unsaved command with the same id, or one that this transaction has saved on behalf of a failed one.</summary>
    public void Add(QueuedRow row)
    {
        var id = row.Draft.RecordedId;
        if (_byId.GetValueOrDefault(id) is { } earlier
            && (earlier.State is EntityState.Added or EntityState.Detached || IsLeftOver(earlier, row.Origin)))
            Replace(earlier, row);
        else
            row.Origin?.Carried.NoteNew(row);
        _discarded.Remove(id);
        _unrepeated.Remove(id);
        if (ExecutionStrategy.Current is { RetriesOnFailure: true } strategy)
        {
            row.Changes = _rows is [.., { Changes: { IsCurrent: true } shared, State: EntityState.Added } last] && last.Origin == row.Origin
                ? shared
                : new(context, strategy);
            row.Changes.IsComplete = false;
        }
        row.State = EntityState.Added;
        _rows.Add(_byId[id] = row);
    }

    /// <returns>The rows that the save will insert.</returns>
    public List<QueuedRow> PrepareSave(OutboxTransaction? transaction)
    {
        RequireNoneLostByRetry();
        foreach (var attempt in Attempts(haveFailed: true))
            FollowChanges(attempt, transaction);
        _rows.RemoveAll(row => TryForget(row, transaction));
        if (_discarded.Count > MostUnreported)
            ReportDiscarded();
        var unsaved = Unsaved();
        RecordChanges();
        foreach (var row in unsaved)
        {
            if (!row.IsOfFailedAttempt)
                row.Origin ??= transaction;
            if (row.Changes is null && transaction is not null && _strategy is { RetriesOnFailure: true })
                _unrepeated[row.Draft.RecordedId] = row;
        }
        return unsaved;
    }

    public void RecordChanges() => Attempts(haveFailed: false).ForEach(attempt => attempt.Key.Record());

    public void BeginTransaction() => Attempts(haveFailed: true).ForEach(attempt => attempt.Key.CompleteIfClean());

    /// <summary>It does not use the context, which may be disposed.</summary>
    public void End()
    {
        foreach (var (id, row) in _byId.Where(each => each.Value.Writer is null))
            _discarded[id] = row;
        ReportDiscarded();
    }

    private static bool IsLeftOver(QueuedRow row, OutboxTransaction? transaction) =>
        transaction is not null && row.Writer == transaction && row is { IsOfFailedAttempt: true, State: EntityState.Unchanged };

    private static void Replace(QueuedRow earlier, QueuedRow row)
    {
        row.Replace(earlier);
        var canDelete = earlier.State == EntityState.Unchanged;
        if (canDelete || earlier.Writer != row.Origin || row.Draft.HasSameCommand(earlier.Draft))
            row.Origin?.Carried.Remove(earlier);
        else if (earlier.IsOfFailedAttempt)
            row.Origin?.Carried.Add(earlier, ChangeFate.Unknown);
        earlier.State = canDelete ? EntityState.Deleted : EntityState.Detached;
    }

    private List<IGrouping<AttemptChanges, QueuedRow>> Attempts(bool haveFailed) =>
        [.. _rows.Where(row => row is { Changes: not null, State: EntityState.Added } && row.IsOfFailedAttempt == haveFailed)
            .GroupBy(row => row.Changes!)];

    /// <summary>The unsaved commands of a failed attempt are written or dropped with the changes that it left in the context.</summary>
    private void FollowChanges(IGrouping<AttemptChanges, QueuedRow> attempt, OutboxTransaction? transaction)
    {
        var fate = attempt.Key.FindFate();
        if (attempt.Key.IsEmpty && attempt.First().Origin is null) // no rollback has undone what preceded the commands
            fate = transaction is null ? ChangeFate.Pending : ChangeFate.Unknown;
        foreach (var row in attempt)
        {
            if (fate == ChangeFate.Discarded)
                (row.State, _discarded[row.Draft.RecordedId]) = (EntityState.Detached, row);
            else if (transaction is { IsBorrowed: false })
                transaction.Carried.Add(row, fate);
            else if (fate == ChangeFate.Unknown)
                throw CarriedCommands.Unclear(row);
        }
    }

    private bool TryForget(QueuedRow row, OutboxTransaction? transaction)
    {
        if (row is { State: EntityState.Added } or { State: EntityState.Deleted, Writer.MayHaveRolledBack: false }
            || IsLeftOver(row, transaction))
            return false;
        row.State = EntityState.Detached;
        var id = row.Draft.RecordedId;
        if (_byId.GetValueOrDefault(id) == row && _byId.Remove(id) && row.Writer is null)
            _discarded[id] = row;
        return true;
    }

    /// <summary>A retry does not write a row again that an earlier attempt has saved, so it would commit without the command.</summary>
    private void RequireNoneLostByRetry()
    {
        if (ExecutionStrategy.Current != _strategy)
            _unrepeated.Clear();
        _strategy = ExecutionStrategy.Current;
        if (!_unrepeated.Values.Any(row => (row.Writer ?? row.Origin)!.MayHaveRolledBack && row.State != EntityState.Added))
            return;
        _unrepeated.Clear();
        throw new DaybookException(ErrorCode.InvalidArgument,
            "A command was queued before the execution strategy started, and saved in an attempt that may have rolled back. This " +
            "attempt would commit without it. Call Enqueue inside the strategy, with a CommandId that is created outside.");
    }

    private void ReportDiscarded()
    {
        foreach (var row in _discarded.Values)
            row.Draft.WarnUnsaved();
        _discarded.Clear();
    }
}
