using System.Text.Json;
using System.Text.Json.Serialization;
using Daybook.Core.Operations;
using Daybook.Core.Rpc;

namespace Daybook.Core.Features;

/// <summary>Whether an aggregate was deleted for good.</summary>
/// <param name="IsDeleted">False for a stream that exists, or never did.</param>
/// <param name="At">When the deletion began; null if its notice was not found.</param>
/// <param name="User">The operator; null if code deleted it, or the notice was not found.</param>
internal sealed record StreamDeletion(bool IsDeleted, DateTimeOffset? At = null, string? User = null)
{
    /// <summary>How far back the partition's own stream is searched for the notice.</summary>
    private const int MaxEvents = 100_000;

    public static Query<StreamDeletion> OfStream { get; } =
        Query.OfRunningBook("api/deletion?stream", StreamDeletionJson.Default.StreamDeletion, FindAsync);

    /// <summary>The newest notice counts: older ones may have replaced the notices of redactions, and have their times.</summary>
    private static async Task<StreamDeletion> FindAsync(RunningBook book, QueryArguments arguments, CancellationToken cancellationToken)
    {
        var stream = new StreamId(arguments.Required<string>("stream"));
        var client = await book.ConnectedAsync(cancellationToken).ConfigureAwait(false);
        var partition = client.Partitions.Map.Of(stream);
        var traces = await book.QueryAsync(new DeletionSurveyQuery(partition, [stream.Value], searches: false), cancellationToken)
            .ConfigureAwait(false);
        if (!traces.ContainsKey(new(TraceKind.Tombstone, stream.Value)))
            return new StreamDeletion(IsDeleted: false);
        var events = client.Partitions.KeptEventsAsync(client.Partitions.Map.OwnStreamOf(partition), cancellationToken).Take(MaxEvents);
        await foreach (var recorded in events.ConfigureAwait(false))
        {
            if (recorded.Type == AggregateDeleted.Type
                && client.Models.Now.Codec.ReadWithoutUpcasts(recorded.Type, recorded.Data.Span) is AggregateDeleted notice
                && notice.Stream == stream.Value)
                return new StreamDeletion(IsDeleted: true, notice.At, notice.User);
        }
        return new StreamDeletion(IsDeleted: true);
    }
}

[JsonSourceGenerationOptions(JsonSerializerDefaults.Web)]
[JsonSerializable(typeof(StreamDeletion))]
internal sealed partial class StreamDeletionJson : JsonSerializerContext;
