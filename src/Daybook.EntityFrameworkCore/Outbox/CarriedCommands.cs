using System.Transactions;

namespace Daybook.EntityFrameworkCore;

/// <summary>
/// The commands of failed attempts that a transaction writes. It stops the commit if one of them may be unwanted. Until then, the retry
/// can resolve that by queueing the same id again.
/// </summary>
internal sealed class CarriedCommands(Transaction? ambient) : IEnlistmentNotification
{
    private readonly Dictionary<QueuedRow, ChangeFate> _rows = [];
    private readonly HashSet<Type> _newTypes = [];
    private bool _isEnlisted;

    public static DaybookException Unclear(QueuedRow row) => new(ErrorCode.InvalidArgument,
        $"A failed attempt left the command '{row.CommandType}' in the context, and the retry did not replace it. It is unclear whether " +
        "the command belongs to the retry's changes, so they were not committed. Call ChangeTracker.Clear() at the start of each " +
        "attempt, and then load and change your entities and call Enqueue.");

    public void Add(QueuedRow row, ChangeFate fate)
    {
        _rows[row] = fate;
        if (!_isEnlisted) // with this option, the database still commits in a single phase
            ambient?.EnlistVolatile(this, EnlistmentOptions.EnlistDuringPrepareRequired);
        _isEnlisted = true;
    }

    public void Remove(QueuedRow row) => _rows.Remove(row);

    /// <summary>A command with a new id may be meant to replace one that contains a generated key of a rolled-back save.</summary>
    public void NoteNew(QueuedRow row) => _newTypes.Add(row.CommandType);

    public DaybookException? FindError() => _rows
        .Where(each => each.Value == ChangeFate.Unknown || (each.Key.FollowsSave && _newTypes.Contains(each.Key.CommandType)))
        .Select(each => Unclear(each.Key)).FirstOrDefault();

    public void Prepare(PreparingEnlistment preparingEnlistment)
    {
        if (FindError() is { } error)
            preparingEnlistment.ForceRollback(error);
        else
            preparingEnlistment.Done();
    }

    public void Commit(Enlistment enlistment) => enlistment.Done();

    public void Rollback(Enlistment enlistment) => enlistment.Done();

    public void InDoubt(Enlistment enlistment) => enlistment.Done();
}
