namespace Daybook.Core.Log;

/// <summary>What the origin of a <see cref="TimerLedger"/> records, so that a repair can name the ledger in a manifest again.</summary>
/// <param name="Cut">The start of the journal that it was written for. It also serves a journal that starts earlier.</param>
/// <param name="Next">The <see cref="CarriedTimers.Next"/> that belongs to it.</param>
/// <param name="Count">How many records it has once it is complete.</param>
internal sealed record TimerLedgerSummary(JournalOffset Cut, JournalOffset Next, long Count);
