using System.Text;
using System.Text.Json;
using Daybook.Core.Features;
using Daybook.Core.Partition;

namespace Daybook.Core.Upgrade;

/// <summary>
/// Finds the aggregate of an adopted timer, which re-partitioning needs. The timer's row does not name it, but the id of its command is a
/// hash of the stream, so a guess can be verified. Most commands contain the key of that aggregate; the others are left to
/// <see cref="Log.TimerSearch"/>.
/// </summary>
/// <param name="streams">The streams of the partition.</param>
internal sealed class TimerStreams(IReadOnlyList<StreamId> streams)
{
    private readonly ILookup<string, StreamId> _byKey =
        streams.ToLookup(stream => stream.Value[(stream.Value.IndexOf('/', StringComparison.Ordinal) + 1)..], StringComparer.Ordinal);

    public static async ValueTask<TimerStreams> ListAsync(PartitionOwner owner, CancellationToken cancellationToken)
    {
        var streams = new List<StreamId>();
        await owner.Reads.Heads.VisitAsync(
            page =>
            {
                streams.AddRange(page.Select(each => new StreamId(each.Name)));
                return default;
            },
            cancellationToken).ConfigureAwait(false);
        return new TimerStreams(streams);
    }

    /// <summary>The event in the stream that scheduled a command; unchanged if that is not found.</summary>
    /// <param name="recorded">Has the version and the command id of the event that set the timer.</param>
    /// <param name="command">The timer's command.</param>
    public RecordedEvent Locate(RecordedEvent recorded, StoredCommand command) =>
        ValuesIn(command.Body).SelectMany(value => _byKey[value])
            .Select(stream => recorded with { Stream = stream })
            .FirstOrDefault(guess => TimerTable.CommandIdOf(guess) == command.Id, recorded);

    private static List<string> ValuesIn(byte[] json)
    {
        var values = new List<string>();
        try
        {
            for (var reader = new Utf8JsonReader(json); reader.Read();)
            {
                if (reader.TokenType is JsonTokenType.String or JsonTokenType.Number)
                    values.Add(reader.TokenType == JsonTokenType.String ? reader.GetString()! : Encoding.UTF8.GetString(reader.ValueSpan));
            }
        }
        catch (Exception e) when (e is JsonException or InvalidOperationException)
        {
            // Another serializer wrote it.
        }
        return values;
    }
}
