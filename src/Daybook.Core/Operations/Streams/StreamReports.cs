using System.Text.Json;
using System.Text.Json.Serialization;

namespace Daybook.Core.Operations;

/// <summary>Streams that were found.</summary>
/// <param name="Streams">Some of them.</param>
/// <param name="Next">Where to search on; null when everything was searched.</param>
internal sealed record FoundStreams(IReadOnlyList<StreamRow> Streams, string? Next);

/// <summary>A stream.</summary>
/// <param name="Stream">Its name.</param>
/// <param name="Version">How many events it has had.</param>
/// <param name="Last">When the last one was recorded; null when that is gone.</param>
internal sealed record StreamRow(string Stream, long Version, DateTimeOffset? Last);

/// <summary>A stream and its partition.</summary>
/// <param name="Stream">Its name.</param>
/// <param name="Version">How many events it has.</param>
/// <param name="Partition">The partition that it is in.</param>
internal sealed record StreamReport(string Stream, long Version, int Partition);

/// <summary>Some events of a stream, the newest first.</summary>
/// <param name="Stream">Its name.</param>
/// <param name="Version">How many events it has had.</param>
/// <param name="IsAggregate">Whether its events are folded into a state.</param>
/// <param name="Events">The events.</param>
/// <param name="IsTruncated">Whether those before were deleted.</param>
internal sealed record EventPage(string Stream, long Version, bool IsAggregate, IReadOnlyList<EventRow> Events, bool IsTruncated);

/// <summary>An event.</summary>
/// <param name="Stream">Its stream.</param>
/// <param name="Version">Its version there.</param>
/// <param name="Position">The record that made it visible.</param>
/// <param name="Type">Its stored type.</param>
/// <param name="Time">When it was decided.</param>
/// <param name="Body">The body as text; every digit of a number is as it was stored.</param>
/// <param name="CommandId">The command that led to it.</param>
/// <param name="CausationId">What caused that command.</param>
/// <param name="CorrelationId">What it belongs to.</param>
/// <param name="Tenant">On whose behalf it was sent.</param>
/// <param name="Headers">What the application has recorded beside it.</param>
internal sealed record EventRow(
    string Stream, long Version, string Position, string Type, DateTimeOffset Time, string Body, Guid CommandId, string? CausationId,
    string? CorrelationId, string? Tenant,
    IReadOnlyDictionary<string, string>? Headers)
{
    public static EventRow Of(RecordedEvent recorded) => new(
        recorded.Stream.Value, recorded.Version.Value, recorded.Position.ToString(), recorded.Type, recorded.Metadata.Time,
        StoredText.Of(recorded.Data.Span),
        recorded.Metadata.CommandId.Value, recorded.Metadata.CausationId, recorded.Metadata.CorrelationId, recorded.Metadata.Tenant,
        recorded.Metadata.Headers);
}

/// <summary>The state of an aggregate at two versions.</summary>
/// <param name="Version">The version.</param>
/// <param name="State">The state as text; null when there was none yet.</param>
/// <param name="Before">The version that it is compared with.</param>
/// <param name="StateBefore">The state then.</param>
internal sealed record StateAt(long Version, string? State, long Before, string? StateBefore);

/// <summary>A command with what it has caused.</summary>
/// <param name="Id">Its id.</param>
/// <param name="Outcome">What became of it, in a sentence; null when that is not remembered.</param>
/// <param name="Cause">The command or message that caused it; null when there is none.</param>
/// <param name="Commands">The command and those that followed from it, each after its cause.</param>
/// <param name="IsComplete">Whether all that was recorded since was searched, and each transaction is whole.</param>
internal sealed record CommandTrail(Guid Id, string? Outcome, string? Cause, IReadOnlyList<CausedCommand> Commands, bool IsComplete);

/// <summary>A command of a trail.</summary>
/// <param name="Id">Its id.</param>
/// <param name="Depth">How many commands lie between it and the first, and one more; 0 for the first.</param>
/// <param name="Events">Its events.</param>
internal sealed record CausedCommand(Guid Id, int Depth, IReadOnlyList<EventRow> Events);

[JsonSourceGenerationOptions(JsonSerializerDefaults.Web)]
[JsonSerializable(typeof(string[]))]
[JsonSerializable(typeof(FoundStreams))]
[JsonSerializable(typeof(EventPage))]
[JsonSerializable(typeof(StateAt))]
[JsonSerializable(typeof(CommandTrail))]
internal sealed partial class StreamJson : JsonSerializerContext;
