using System.Diagnostics.CodeAnalysis;
using Daybook.Scheduling;

namespace Daybook.Core.Partition;

/// <summary>Whether this process competes for partitions. While it has withdrawn, it holds no lease and waits for none.</summary>
/// <remarks>One caller at a time may withdraw or resume.</remarks>
[SuppressMessage("Design", "CA1001", Justification = "The source has no timer, and partitions may still use its token.")]
[Unsupervised("Only runs the callbacks of a cancellation.")]
internal sealed class Candidacy(Scheduler scheduler)
{
    private readonly Signal _resumed = new(scheduler);
    private volatile CancellationTokenSource _term = new();
    private volatile DaybookException? _why;
    private bool _hasFailed;

    /// <summary>Why the process has withdrawn; null while it has not.</summary>
    public DaybookException? Why => _why;

    /// <summary>Cancelled when the process withdraws. Read it again after it has resumed.</summary>
    public CancellationToken Withdrawn => _term.Token;

    /// <summary>Notes a failure that may be caused by this process or its connections.</summary>
    public void NoteFailure() => Volatile.Write(ref _hasFailed, true);

    /// <summary>Whether a failure was noted since the last call.</summary>
    public bool TakeFailure() => Interlocked.Exchange(ref _hasFailed, false);

    /// <summary>Ends all ownerships and takeovers, without waiting for them.</summary>
    public void Withdraw(string reason)
    {
        _why = new DaybookException(ErrorCode.NotOwner, reason);
        _ = scheduler.CancelAsync(_term);
    }

    public void Resume()
    {
        if (_why is null)
            return;
        _term = new CancellationTokenSource();
        _why = null;
        _resumed.Raise();
    }

    public Task ResumedAsync(CancellationToken cancellationToken) => _resumed.WaitForAsync(() => _why is null, cancellationToken).AsTask();
}
