namespace Daybook.Coordination;

/// <summary>A coordinator that can list all its records, so that deleting a book needs no list of the keys that features use.</summary>
internal interface IRecordList
{
    /// <summary>The keys at every depth, in no particular order.</summary>
    ValueTask<IReadOnlyList<string>> ListAllAsync(CancellationToken cancellationToken);
}
