namespace Daybook;

/// <summary>What a record says about the size of its transaction. It stays in the process that read the record, so all are equal.</summary>
/// <param name="IsBranch">Whether other records may have further events of the command.</param>
/// <param name="Events">For a branch, how many events readers get of the whole command; 0 if that was not stored.</param>
internal readonly record struct BranchSize(bool IsBranch, int Events)
{
    /// <summary>Whether an import has marked the command as one whose side effects have happened in another book.</summary>
    public bool IsHistory { get; init; }

    public bool Equals(BranchSize other) => true;

    public override int GetHashCode() => 0;
}
