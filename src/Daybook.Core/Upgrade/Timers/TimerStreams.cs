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
/// <param name="prefixes">What comes before the keys in the names of the partition's streams.</param>
internal sealed class TimerStreams(IReadOnlyCollection<string> prefixes)
{
    /// <summary>Raw streams can have any number of them.</summary>
    private const int MostPrefixes = 1024;

    public static async ValueTask<TimerStreams> ListAsync(PartitionOwner owner, CancellationToken cancellationToken)
    {
        var prefixes = new HashSet<string>(StringComparer.Ordinal);
        await owner.Reads.Heads.VisitAsync(
            page =>
            {
                foreach (var (name, _) in page.TakeWhile(_ => prefixes.Count < MostPrefixes))
                    prefixes.Add(name[..(name.IndexOf('/', StringComparison.Ordinal) + 1)]);
                return default;
            },
            cancellationToken).ConfigureAwait(false);
        return new TimerStreams(prefixes);
    }

    /// <summary>The event in the stream that scheduled a command; unchanged if that is not found.</summary>
    /// <param name="recorded">Has the version and the command id of the event that set the timer.</param>
    /// <param name="command">The timer's command.</param>
    public RecordedEvent Locate(RecordedEvent recorded, StoredCommand command) =>
        ValuesIn(command.Body).Where(value => value.Length is > 0 and <= StreamId.MaxLength && !value.Any(char.IsControl))
            .SelectMany(key => prefixes.Select(prefix => prefix + key)).Where(name => name.Length <= StreamId.MaxLength)
            .Select(name => recorded with { Stream = new StreamId(name) })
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
