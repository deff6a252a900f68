namespace Daybook.Core.Log;

/// <summary>
/// How much one read of a feed may return. A number of records alone converts to a limit without bytes. Such a read ends with the entry
/// that fills a grant of <see cref="JournalReader.Holder"/>, so code that knows nothing of the account still keeps to it.
/// </summary>
/// <param name="Records">About the most records, and events.</param>
/// <param name="Bytes">What the account allows, by <see cref="EventWeight"/>. The read ends with the record that fills it.</param>
internal readonly record struct ReadLimit(int Records, long? Bytes)
{
    /// <summary>What a reader gets even if no memory is free.</summary>
    public const long LeastBytes = 128 << 10;

    public static implicit operator ReadLimit(int records) => new(records, null);
}
