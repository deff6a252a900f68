using System.Text.Json;
using System.Text.Json.Serialization;
using Daybook.Coordination;
using Daybook.Core.Model;

namespace Daybook.Core.Log;

/// <summary>The records <c>tombstones/ID</c>, one for each order that has deleted aggregates. A record never gains a name, so a process
/// reads each once. Level 0.6.0; the layout is in docs/internals/journal-format.md.</summary>
internal sealed class TombstoneRecords(ICoordinator coordinator)
{
    private const int Format = 1;
    private const int ReadsAtOnce = 32;

    public static byte[] ToBytes(string[] streams) =>
        JsonSerializer.SerializeToUtf8Bytes(new TombstoneRecord(Format, streams), TombstoneJson.Default.TombstoneRecord);

    public async Task<Tombstones> ReadAsync(CancellationToken cancellationToken)
    {
        var all = new Tombstones();
        await RefreshAsync(all, cancellationToken).ConfigureAwait(false);
        return all;
    }

    /// <summary>Brings what a process knows up to date.</summary>
    public async Task RefreshAsync(Tombstones known, CancellationToken cancellationToken)
    {
        var keys = await coordinator.ListAsync(BookKeys.Tombstones, cancellationToken).ConfigureAwait(false);
        foreach (var some in keys.Where(key => !known.Knows(key)).Chunk(ReadsAtOnce))
        {
            var records = await Task.WhenAll(some.Select(key => coordinator.ReadAsync(key, cancellationToken).AsTask()))
                .ConfigureAwait(false);
            foreach (var record in records.OfType<CoordinationRecord>())
                known.Add(record.Key, StreamsIn(record));
        }
    }

    /// <summary>Writes the record of an order, unless it exists.</summary>
    public async Task EnsureAsync(string id, string[] streams, CancellationToken cancellationToken)
    {
        var key = $"{BookKeys.Tombstones}/{id}";
        if (await coordinator.ReadAsync(key, cancellationToken).ConfigureAwait(false) is not null)
            return;
        await coordinator.TryWriteAsync(key, ToBytes(streams), null, cancellationToken).ConfigureAwait(false); // another owner may be first
    }

    /// <summary>Removes the names that are closed in another way, such as those of a deleted tenant.</summary>
    public async Task RemoveAsync(Func<string, bool> isClosed, CancellationToken cancellationToken)
    {
        foreach (var key in await coordinator.ListAsync(BookKeys.Tombstones, cancellationToken).ConfigureAwait(false))
        {
            if (await coordinator.ReadAsync(key, cancellationToken).ConfigureAwait(false) is not { } record)
                continue;
            var streams = StreamsIn(record);
            var kept = Array.FindAll(streams, stream => !isClosed(stream));
            if (kept.Length < streams.Length)
                await SettledWrite.WriteAsync(coordinator, key, ToBytes(kept), record.Version, cancellationToken).ConfigureAwait(false);
        }
    }

    private static string[] StreamsIn(CoordinationRecord record) =>
        VersionedRecord.Parse(record.Key, record.Value.Span, Format, TombstoneJson.Default.TombstoneRecord)?.Streams
            ?? throw VersionedRecord.Damaged(record.Key, "It does not list deleted aggregates.");
}

internal sealed record TombstoneRecord(int Format, string[] Streams);

[JsonSourceGenerationOptions(PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase)]
[JsonSerializable(typeof(TombstoneRecord))]
internal sealed partial class TombstoneJson : JsonSerializerContext;
