using Daybook.Outboxes;
using Microsoft.EntityFrameworkCore;

namespace Daybook.EntityFrameworkCore;

/// <summary>A queued command as a tracked entity.</summary>
internal sealed class QueuedRow(DbContext context, OutboxDraft draft)
{
    /// <summary>Until it is filled, the database rejects it.</summary>
    private readonly Dictionary<string, object> _entity = [];
    private volatile OutboxTransaction[] _writers = [];
    private QueuedRow? _replaced;

    public OutboxDraft Draft => draft;

    public required Type CommandType { get; init; }

    /// <summary>The application's transaction in which it was queued, or else the first that tried to save it.</summary>
    public OutboxTransaction? Origin { get; set; }

    /// <summary>The last transaction that has tried to write it.</summary>
    public OutboxTransaction? Writer => _writers.LastOrDefault();

    /// <summary>Whether its transaction had saved before, so that the command may depend on what a rollback undoes.</summary>
    public bool FollowsSave { get; init; }

    /// <summary>Null unless it was queued inside a retrying strategy.</summary>
    public AttemptChanges? Changes { get; set; }

    public bool IsOfFailedAttempt => Origin?.MayHaveRolledBack ?? Changes is { IsRetried: true };

    /// <summary>Null until it is filled.</summary>
    public string? Key { get; private set; }

    public EntityState State
    {
        get => EntityOutboxTable.RowsOf(context).Entry(_entity).State;
        set => EntityOutboxTable.RowsOf(context).Entry(_entity).State = value;
    }

    /// <summary>The caller of the earlier command waits for this row. Only the retry of a failed attempt may change the command.</summary>
    public void Replace(QueuedRow earlier)
    {
        if (earlier is { State: EntityState.Added, IsOfFailedAttempt: false } && !draft.HasSameCommand(earlier.Draft))
            throw new DaybookException(ErrorCode.CommandIdReused,
                $"A different command, a '{earlier.CommandType.Name}', is queued with the id of this '{CommandType.Name}', and stays " +
                "queued. Give each command its own id.");
        _replaced = earlier;
    }

    public async Task FillAsync(string key, CancellationToken cancellationToken)
    {
        _entity[EntityOutboxTable.Content] = await draft.SealAsync(cancellationToken).ConfigureAwait(false);
        _entity[EntityOutboxTable.Key] = Key = key;
    }

    /// <summary>Lets callers wait for the outcome, once a save includes the row.</summary>
    public void PublishKey()
    {
        for (var row = this; row is not null; row = row._replaced)
            row.Draft.Key = Key;
    }

    public void NoteWriter(OutboxTransaction transaction)
    {
        transaction.Written = draft;
        PublishKey();
        for (var row = this; row is not null && row.Writer != transaction; row = row._replaced)
            row._writers = [.. row._writers, transaction];
    }

    public QueuedCommand ToQueued() => draft.ToQueued(_ =>
    {
        var writers = _writers;
        var hasEnded = writers.All(each => each.HasEnded);
        draft.HasCommitted = writers.Any(each => each.HasCommitted);
        draft.IsInDoubt = writers.Any(each => each.IsInDoubt);
        draft.HasRolledBack = hasEnded && !draft.HasCommitted && !draft.IsInDoubt;
        return new(hasEnded);
    });
}
