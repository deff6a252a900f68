using System.Globalization;
using Daybook.Coordination;

namespace Daybook.Core.Log;

/// <summary>
/// Names the coordination records of one dead letter: <c>dead-letters/REACTION.EVENT</c>, further parts of the event with the suffix
/// <c>.N</c>, and the mark of a replay with <c>.replayed-TICKS</c>. So a listing alone tells the state and partition of every letter.
/// </summary>
/// <param name="Reaction">The name of the reaction, without its prefix.</param>
/// <param name="Event">The hash that places the stream in a partition, then a digest of stream and version; in hexadecimal.</param>
internal readonly record struct LetterKey(string Reaction, string Event)
{
    private const string ReplayedSuffix = "replayed-";
    private const string SubscriptionPrefix = "subscription-"; // the name of a reaction has no hyphen
    private const int HashDigits = 8;
    private const int DigestDigits = 32;

    /// <summary>The key of the letter's own record.</summary>
    public string Head => $"{BookKeys.DeadLetters}/{Reaction}.{Event}";

    public bool IsOfSubscription => Reaction.StartsWith(SubscriptionPrefix, StringComparison.Ordinal);

    /// <summary>The <see cref="Reaction"/> of a named subscription's letters.</summary>
    public static string OfSubscription(string name) => SubscriptionPrefix + name;

    public static LetterKey Of(string reaction, StreamId stream, StreamVersion version, PartitionMap map)
    {
        var (hash, digest) = (map.HashOf(stream), NameBasedId.Of(stream.Value, version.ToString()));
        return new(reaction, string.Create(CultureInfo.InvariantCulture, $"{hash:x8}{digest:N}"));
    }

    /// <summary>The letter that a record belongs to; null for any other key.</summary>
    public static LetterKey? Parse(string key) => CoordinationKey.IsChild(BookKeys.DeadLetters, key)
        && key[(BookKeys.DeadLetters.Length + 1)..].Split('.') is [var reaction, { Length: HashDigits + DigestDigits } digits, ..]
        && digits.All(char.IsAsciiHexDigitLower)
        ? new LetterKey(reaction, digits)
        : null;

    /// <summary>The time in the key of a replay's mark; null for any other key.</summary>
    public static DateTimeOffset? ReplayTimeIn(string key) => key.Split('.') is [_, _, var suffix]
        && suffix.StartsWith(ReplayedSuffix, StringComparison.Ordinal)
        && long.TryParse(suffix.AsSpan(ReplayedSuffix.Length), NumberStyles.None, CultureInfo.InvariantCulture, out var ticks)
        && ticks <= DateTimeOffset.MaxValue.UtcTicks
        ? new DateTimeOffset(ticks, TimeSpan.Zero)
        : null;

    /// <param name="number">From 1; the first part is in the letter's own record.</param>
    public string Part(int number) => string.Create(CultureInfo.InvariantCulture, $"{Head}.{number}");

    public string Replayed(DateTimeOffset at) => string.Create(CultureInfo.InvariantCulture, $"{Head}.{ReplayedSuffix}{at.UtcTicks}");

    public PartitionId PartitionIn(PartitionMap map) =>
        map.Of(uint.Parse(Event.AsSpan(0, HashDigits), NumberStyles.AllowHexSpecifier, CultureInfo.InvariantCulture));
}
