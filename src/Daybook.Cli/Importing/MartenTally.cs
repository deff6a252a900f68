using System.Globalization;

namespace Daybook.Cli.Importing;

/// <summary>What is compared of a stream, in Marten and in the book.</summary>
/// <param name="Content">Its events, as every release has imported them.</param>
/// <param name="History">A checksum of their times and of their numbers in Marten. It is valid only within a process.</param>
/// <param name="IsArchived">Whether its last event is marked as archived.</param>
/// <param name="Place">The highest number of its events in Marten, which is the last one's place in the <see cref="VersionOrder"/>.</param>
internal readonly record struct MartenTally(StreamTally Content, int History, bool IsArchived, long Place)
{
    /// <summary>The headers that the import adds.</summary>
    public const string Time = "marten-time", User = "marten-user", Sequence = "marten-sequence", Archived = "marten-archived";

    /// <summary>An event's number in Marten; null if it has none.</summary>
    public static long? SequenceOf(EventMetadata metadata) =>
        long.TryParse(metadata.Headers?.GetValueOrDefault(Sequence), CultureInfo.InvariantCulture, out var number) ? number : null;

    /// <summary>With one more event.</summary>
    public MartenTally With(RecordedEvent e) => new(
        Content.With(e.Type, e.Data.Span, new CommandOptions
        {
            CausationId = e.Metadata.CausationId, CorrelationId = e.Metadata.CorrelationId, Tenant = e.Metadata.Tenant,
            Headers = e.Metadata.Headers?.Where(header => header.Key is not (Sequence or Archived)).ToDictionary(),
        }),
        HashCode.Combine(History, e.Metadata.Time, SequenceOf(e.Metadata)),
        e.Metadata.Headers?.ContainsKey(Archived) == true,
        Math.Max(Place, SequenceOf(e.Metadata) ?? 0));
}
