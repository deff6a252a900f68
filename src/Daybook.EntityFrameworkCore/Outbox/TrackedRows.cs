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
        {
            earlier.State = earlier.State == EntityState.Unchanged ? EntityState.Deleted : EntityState.Detached;
            row.Replace(earlier);
        }
        _discarded.Remove(id);
        _unrepeated.Remove(id);
        row.HasCompany = row.IsInStrategy && (_rows is [.., { IsInStrategy: true, State: EntityState.Added } last]
            && last.Origin == row.Origin ? last.HasCompany : HasOtherChanges());
        row.State = EntityState.Added;
        _rows.Add(_byId[id] = row);
    }

    /// <returns>The rows that the save will insert.</returns>
    public List<QueuedRow> PrepareSave(OutboxTransaction? transaction)
    {
        RequireNoneLostByRetry();
        _rows.RemoveAll(row => TryForget(row, transaction));
        if (_discarded.Count > MostUnreported)
            ReportDiscarded();
        var unsaved = Unsaved();
        var hasCompany = unsaved.Exists(row => row.IsInStrategy) && HasOtherChanges();
        foreach (var row in unsaved)
        {
            (row.Origin, row.HasCompany) = (row.Origin ?? transaction, row.HasCompany || hasCompany);
            if (!row.IsInStrategy && transaction is not null && _strategy is { RetriesOnFailure: true })
                _unrepeated[row.Draft.RecordedId] = row;
        }
        return unsaved;
    }

    /// <summary>It does not use the context, which may be disposed.</summary>
    public void End()
    {
        foreach (var (id, row) in _byId.Where(each => each.Value.Writer is null))
            _discarded[id] = row;
        ReportDiscarded();
    }

    private static bool IsLeftOver(QueuedRow row, OutboxTransaction? transaction) =>
        transaction is not null && row.Writer == transaction && row.Origin is { MayHaveRolledBack: true }
        && row.State == EntityState.Unchanged;

    /// <summary>The unsaved command of a failed attempt is dropped. It stays only with the other changes of that attempt's first save,
    /// which EF Core repeats as a whole.</summary>
    private bool TryForget(QueuedRow row, OutboxTransaction? transaction)
    {
        var isStale = row is { IsInStrategy: true, Origin.MayHaveRolledBack: true, State: EntityState.Added }
            && (row.FollowsSave || !row.HasCompany);
        if (!isStale && (row.State is EntityState.Added or EntityState.Deleted || IsLeftOver(row, transaction)))
            return false;
        row.State = EntityState.Detached;
        var id = row.Draft.RecordedId;
        if (_byId.GetValueOrDefault(id) == row && _byId.Remove(id) && (isStale || row.Writer is null))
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

    private bool HasOtherChanges() =>
        context.ChangeTracker.Entries().Any(each => each.State != EntityState.Unchanged && each.Metadata.Name != EntityOutboxTable.Entity);

    private void ReportDiscarded()
    {
        foreach (var row in _discarded.Values)
            row.Draft.WarnUnsaved();
        _discarded.Clear();
    }
}
