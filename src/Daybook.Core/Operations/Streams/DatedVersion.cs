using System.Text.Json;
using System.Text.Json.Serialization;
using Daybook.Core.Log;

namespace Daybook.Core.Operations;

/// <summary>The place of a time in a stream.</summary>
/// <param name="Version">The first retained event at or after that time; null if there is none.</param>
internal sealed record DatedVersion(long? Version)
{
    public static Query<DatedVersion> OfStream { get; } =
        Query.OfRunningBook("api/version?stream&time", DatedVersionJson.Default.DatedVersion, FindAsync);

    /// <summary>A binary search, in which truncated events count as earlier.</summary>
    private static async Task<DatedVersion> FindAsync(RunningBook book, QueryArguments arguments, CancellationToken cancellationToken)
    {
        var stream = new StreamId(arguments.Required<string>("stream"));
        var time = arguments.Required<DateTimeOffset>("time");
        var client = await book.ConnectedAsync(cancellationToken).ConfigureAwait(false);
        if (await ReadAsync(null).ConfigureAwait(false) is not { } last || last.Metadata.Time < time)
            return new DatedVersion(Version: null);
        var low = 1L;
        var high = last.Version.Value;
        while (low < high)
        {
            var middle = low + ((high - low) / 2);
            if (await ReadAsync(new StreamVersion(middle)).ConfigureAwait(false) is { } found && found.Metadata.Time >= time)
                high = middle;
            else
                low = middle + 1;
        }
        return new DatedVersion(high);

        ValueTask<RecordedEvent?> ReadAsync(StreamVersion? version) =>
            client.Partitions.ReadEventsAsync(stream, version, ReadDirection.Backwards, cancellationToken).UntilTruncated()
                .FirstOrDefaultAsync(cancellationToken);
    }
}

[JsonSourceGenerationOptions(JsonSerializerDefaults.Web)]
[JsonSerializable(typeof(DatedVersion))]
internal sealed partial class DatedVersionJson : JsonSerializerContext;
