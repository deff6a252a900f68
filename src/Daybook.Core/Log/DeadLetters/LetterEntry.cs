namespace Daybook.Core.Log;

/// <summary>What a listing of the coordinator shows of one dead letter.</summary>
/// <param name="Key">The letter.</param>
/// <param name="Records">The keys of its records.</param>
internal sealed record LetterEntry(LetterKey Key, IReadOnlyList<string> Records)
{
    /// <summary>False for the remains of an interrupted write or deletion.</summary>
    public bool Exists { get; } = Records.Contains(Key.Head);

    /// <summary>When a replay succeeded; null if none has.</summary>
    public DateTimeOffset? ReplayedAt { get; } = Records.Min(LetterKey.ReplayTimeIn);

    /// <summary>Whether it waits for an operator.</summary>
    public bool IsPending => Exists && ReplayedAt is null;

    /// <summary>How much it counts toward the limit: once for each part of its event.</summary>
    public int Size => Records.Count(record => LetterKey.ReplayTimeIn(record) is null);

    /// <summary>Groups keys by letter, and leaves out those of other records.</summary>
    public static List<LetterEntry> In(IEnumerable<string> keys) =>
    [
        .. from key in keys
        group key by LetterKey.Parse(key) into letter
        where letter.Key is not null
        select new LetterEntry(letter.Key.GetValueOrDefault(), [.. letter]),
    ];
}
