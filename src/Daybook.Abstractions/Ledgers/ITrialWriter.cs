namespace Daybook.Ledgers;

/// <summary>A writer whose store gives a process more connections while it writes ledgers.</summary>
internal interface ITrialWriter
{
    /// <summary>Whether the ledger only tests the store, so that a standby which writes it keeps its limits.</summary>
    bool IsTrial { get; set; }
}
