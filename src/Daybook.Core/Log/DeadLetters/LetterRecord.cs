using System.Text;
using System.Text.Json;
using System.Text.Json.Serialization;
using Daybook.Coordination;
using Daybook.Core.Common;
using Daybook.Reactions;

namespace Daybook.Core.Log;

/// <summary>The coordination record of a dead letter. Its layout is in docs/internals/journal-format.md.</summary>
internal sealed record LetterRecord
{
    public const int NewestFormat = 1;

    /// <summary>Begins the stream of a letter that holds a command of the outbox. It has no place in a journal, so it is stored as
    /// <see cref="Moved"/> from offset 0, and a restore goes by its time.</summary>
    public const string OutboxPrefix = "daybook.outbox/";

    private const int MostErrorChars = 1000;

    public required int Format { get; init; }

    public required string Reaction { get; init; }

    public required string Stream { get; init; }

    public required long Version { get; init; }

    public required int Partition { get; init; }

    /// <summary>Where the event is in its partition; see <see cref="Moved"/>.</summary>
    public required long Offset { get; init; }

    /// <summary>Whether the book was re-partitioned since. The event is then at or after <see cref="Offset"/>.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool Moved { get; init; }

    public required string Type { get; init; }

    /// <summary>When the event was decided.</summary>
    public required DateTimeOffset Time { get; init; }

    /// <inheritdoc cref="DeadLetter.Id"/>
    public required Guid Id { get; init; }

    public required int Attempts { get; init; }

    public required DateTimeOffset FailedAt { get; init; }

    public required string Error { get; init => field = value is { Length: > MostErrorChars } ? value[..MostErrorChars] : value; }

    /// <summary>Null unless a replay is running, or has ended its process. Written from level 0.4.0 on.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public UnfinishedReplays? Unfinished { get; init; }

    /// <summary>How many parts the <see cref="LetterContent"/> has.</summary>
    public required int Parts { get; init; }

    /// <summary>The first of them.</summary>
    public required string Content { get; init; }

    /// <param name="reaction">The name of the reaction.</param>
    /// <param name="recorded">The event.</param>
    /// <param name="parts">Its <see cref="LetterContent"/>.</param>
    /// <param name="failure">What the last attempt has left.</param>
    public static LetterRecord Of(string reaction, RecordedEvent recorded, IReadOnlyList<string> parts, LetterFailure failure) => new()
    {
        Format = NewestFormat,
        Reaction = reaction,
        Stream = recorded.Stream.Value,
        Version = recorded.Version.Value,
        Partition = recorded.Position.Partition.Value,
        Offset = recorded.Position.Offset.Value,
        Moved = IsOfOutbox(recorded),
        Type = recorded.Type,
        Time = recorded.Metadata.Time,
        Id = IsOfOutbox(recorded) ? recorded.Metadata.CommandId.Value : IdempotencyId.Of(reaction, recorded).Value,
        Attempts = failure.Attempts,
        FailedAt = failure.At,
        Error = failure.Error,
        Parts = parts.Count,
        Content = parts[0],
    };

    /// <exception cref="DaybookException">The record is damaged, or of a later format.</exception>
    public static LetterRecord Parse(CoordinationRecord record) =>
        VersionedRecord.Parse(record.Key, record.Value.Span, NewestFormat, LetterJson.Default.LetterRecord) is
            { Format: NewestFormat, Version: > 0, Partition: >= 0, Offset: >= 0, Attempts: >= 0, Parts: > 0 } letter
            && letter is { Reaction: not null, Stream: not null, Type: not null, Error: not null, Content: not null }
            ? letter
            : throw VersionedRecord.Damaged(record.Key, "It does not contain a dead letter.");

    public byte[] ToBytes() => JsonSerializer.SerializeToUtf8Bytes(this, LetterJson.Default.LetterRecord);

    /// <exception cref="DaybookException"><see cref="ErrorCode.Corrupted"/>: the record has no valid name of a stream.</exception>
    public StreamId ToStreamId() => RecordDecoder.StreamOf(Encoding.UTF8.GetBytes(Stream));

    public DeadLetter Describe() => new()
    {
        Reaction = Reaction,
        Stream = ToStreamId(),
        Version = new StreamVersion(Version),
        Type = Type,
        Id = Id,
        Attempts = Attempts,
        FailedAt = FailedAt,
        Error = Error,
    };

    public static bool IsOfOutbox(RecordedEvent recorded) => recorded.Stream.Value.StartsWith(OutboxPrefix, StringComparison.Ordinal);
}

/// <summary>The replays of a letter that began, one after the other, and recorded no result.</summary>
/// <param name="Count">How many there were.</param>
/// <param name="At">When the last one began.</param>
internal sealed record UnfinishedReplays(int Count, DateTimeOffset At);

/// <summary>The failed attempts at an event.</summary>
/// <param name="Attempts">How many there were.</param>
/// <param name="At">When the last one failed.</param>
/// <param name="Error">Its error, redacted.</param>
internal readonly record struct LetterFailure(int Attempts, DateTimeOffset At, string Error);

/// <summary>The record of a further part of a letter's event. The mark of a replay is one without content.</summary>
internal sealed record LetterPart(int Format, string Content)
{
    public static byte[] ToBytes(string content) =>
        JsonSerializer.SerializeToUtf8Bytes(new LetterPart(LetterRecord.NewestFormat, content), LetterJson.Default.LetterPart);

    /// <exception cref="DaybookException">The record is damaged, or of a later format.</exception>
    public static string ContentOf(CoordinationRecord record) =>
        VersionedRecord.Parse(record.Key, record.Value.Span, LetterRecord.NewestFormat, LetterJson.Default.LetterPart)?.Content
        ?? throw VersionedRecord.Damaged(record.Key, "It does not contain a part of a dead letter.");
}

[JsonSourceGenerationOptions(PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase)]
[JsonSerializable(typeof(LetterRecord))]
[JsonSerializable(typeof(LetterPart))]
internal sealed partial class LetterJson : JsonSerializerContext;
