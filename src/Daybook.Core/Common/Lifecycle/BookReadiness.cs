using Daybook.Coordination;
using Daybook.Scheduling;

namespace Daybook;

/// <summary>Why a book that was started is not ready: the first reason of all, and the first one that waiting does not cure.</summary>
internal sealed class BookReadiness(Scheduler scheduler)
{
    private readonly Promise<DaybookException> _standingBy = new(scheduler);
    private readonly Promise<DaybookException> _failed = new(scheduler);
    private volatile DaybookException? _conflict;
    private volatile DaybookException? _refusal;
    private volatile bool _isOriginal;
    private volatile bool _hasCheckpoints;
    private long _replayedAt;

    /// <summary>Completes with the first reason to wait.</summary>
    public Task<DaybookException> StandingBy => _standingBy.Task;

    /// <summary>Completes with the first reason that waiting does not cure: a wrong option, a damaged or newer store.</summary>
    public Task<DaybookException> Failed => _failed.Task;

    /// <summary>Whether there is such a reason; true before <see cref="Failed"/> or <see cref="StandingBy"/> completes, which may come in
    /// any order.</summary>
    public bool HasFailed => _failed.IsSettled;

    /// <summary>The error that showed that the read models belong to another book; null if none did.</summary>
    public DaybookException? Conflict => _conflict;

    /// <summary>Why a consumer of this program can never run; null if none is known. The process then owns no partition.</summary>
    public DaybookException? Refusal => _refusal;

    /// <summary>Whether a <see cref="Conflict"/> would show that this is the second of two unrelated books: it is no copy, and has no
    /// checkpoint in the database that they share.</summary>
    public bool IsNewcomer => _isOriginal && !_hasCheckpoints;

    /// <summary>The timestamp at which a takeover last read an entry; 0 if none has.</summary>
    public long ReplayedAt => Volatile.Read(ref _replayedAt);

    public void NoteReplayed(long timestamp) => Volatile.Write(ref _replayedAt, timestamp);

    /// <summary>Notes that this is a local book with read models on a server, and not a copy.</summary>
    public void NoteOriginal() => _isOriginal = true;

    /// <summary>Notes that a projection has claimed its checkpoint.</summary>
    public void NoteCheckpoint() => _hasCheckpoints = true;

    /// <summary>Sets <see cref="Conflict"/> until the book is closed.</summary>
    public void NoteConflict(DaybookException conflict) => _conflict ??= conflict;

    /// <summary>Fails the start, and sets <see cref="Refusal"/> until the book is closed.</summary>
    public void NoteRefusal(DaybookException refusal) => Note(_refusal ??= refusal);

    /// <summary>Whether a failure may end while the process waits, by itself or by an operator's command.</summary>
    public static bool MayPass(DaybookException why) => why.IsTransient || BookStop.AwaitsOperator(why);

    public void Note(DaybookException why)
    {
        if (!MayPass(why))
            _failed.TrySetResult(why);
        _standingBy.TrySetResult(why);
    }
}
