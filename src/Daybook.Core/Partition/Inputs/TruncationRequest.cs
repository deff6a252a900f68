using Daybook.Core.Log;

namespace Daybook.Core.Partition;

/// <summary>
/// Asks how far a journal may be cut: not past what was asked, nor past the newest recovery point, the oldest command that a retry may ask
/// for, or a transaction whose end is not known. Answered once everything recorded up to then is durable.
/// </summary>
internal sealed class TruncationRequest(IReadOnlyList<JournalLedger> ledgers, JournalOffset before) : Request<TruncationPlan>
{
    public IReadOnlyList<JournalLedger> Ledgers { get; } = ledgers;

    public JournalOffset Before { get; } = before;
}

/// <summary>What a truncation will do.</summary>
/// <param name="Start">The first offset that is kept: that of a ledger.</param>
/// <param name="Recorded">The offset after the last record when it was planned; what comes later points to nothing before
/// <paramref name="Start"/>.</param>
internal sealed record TruncationPlan(JournalOffset Start, JournalOffset Recorded);
