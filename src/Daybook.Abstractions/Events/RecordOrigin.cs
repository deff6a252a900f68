namespace Daybook;

/// <summary>How the journal stores a command's events. It stays in the process that read the record, so all are equal.</summary>
/// <param name="Transaction">The transaction, if the record is a <see cref="BranchSize.IsBranch">branch</see>.</param>
/// <param name="PreparedIn">The ledger that stores the events, if a later ledger commits them; otherwise null.</param>
internal readonly record struct RecordOrigin(TransactionId Transaction, LedgerId? PreparedIn)
{
    /// <summary>The number of the record that the events were read from.</summary>
    public SequenceNumber Sequence { get; init; }

    public bool Equals(RecordOrigin other) => true;

    public override int GetHashCode() => 0;
}
