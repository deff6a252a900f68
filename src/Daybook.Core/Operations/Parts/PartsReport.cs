using System.Text.Json;
using System.Text.Json.Serialization;
using Daybook.Core.Consumers;
using Daybook.Core.Log;

namespace Daybook.Core.Operations;

/// <summary>What some books have besides partitions and projections.</summary>
/// <param name="Subscriptions">The named subscriptions.</param>
/// <param name="Plugins">The plugins that serve.</param>
/// <param name="Failures">The last warnings and errors of this process, the newest first.</param>
internal sealed record PartsReport(IReadOnlyList<SubscriptionRow> Subscriptions, IReadOnlyList<PluginRow> Plugins,
    IReadOnlyList<FailureRow> Failures)
{
    public static Query<PartsReport> All { get; } = Query.OfRunningBook("api/parts", PartsJson.Default.PartsReport,
        async (book, _, token) =>
            new(await SubscriptionsAsync(book, token).ConfigureAwait(false), [.. book.Plugins()], book.Failures.Rows));

    /// <summary>A client of silos cannot list them, and shows none.</summary>
    private static async Task<List<SubscriptionRow>> SubscriptionsAsync(RunningBook book, CancellationToken cancellationToken)
    {
        var rows = new List<SubscriptionRow>();
        if (book.Local is not { Storage.Value: { } stored, Client.Partitions: var partitions })
            return rows;
        var heads = (await book.Watch.LookAsync(cancellationToken).ConfigureAwait(false)).Report.Partitions;
        foreach (var name in await stored.ListSubscriptionsAsync(cancellationToken).ConfigureAwait(false))
        {
            var record = new SubscriptionRecord(partitions, name);
            if (await record.ReadAsync(cancellationToken).ConfigureAwait(false) is not { } state)
                continue;
            var parked = await new ParkedEvents(record, partitions).ListAsync(state, cancellationToken).ConfigureAwait(false);
            rows.Add(new SubscriptionRow(
                name, state.Members.Count, LagOf(state, heads), parked.Count, parked is [.., var last] ? last.Reason : null));
        }
        return rows;
    }

    private static long LagOf(SubscriptionState state, IReadOnlyList<PartitionStatus> heads)
    {
        var position = BookPosition.Parse(state.Position);
        return heads.Where(partition => (state.GroupPartition ?? partition.Partition.Value) == partition.Partition.Value)
            .Sum(partition => Math.Max(0, (partition.Head?.Value ?? 0) - position.Places[partition.Partition.Value].Next.Value));
    }
}

/// <summary>A named subscription.</summary>
/// <param name="Name">Its name.</param>
/// <param name="Subscribers">How many share it now.</param>
/// <param name="Behind">How many records they have not seen yet.</param>
/// <param name="Parked">How many events it has set aside.</param>
/// <param name="Reason">Why the last of them was refused.</param>
internal sealed record SubscriptionRow(string Name, int Subscribers, long Behind, int Parked, string? Reason);

/// <summary>A plugin.</summary>
/// <param name="Name">Its name.</param>
/// <param name="Version">Its version.</param>
/// <param name="Commands">The commands that it handles.</param>
/// <param name="Quarantined">Those that are refused, with the last failure of each.</param>
internal sealed record PluginRow(string Name, string Version, IReadOnlyList<string> Commands,
    IReadOnlyDictionary<string, string> Quarantined);

/// <summary>Something that was logged.</summary>
/// <param name="Time">When it came last.</param>
/// <param name="IsError">Whether it was an error; otherwise a warning.</param>
/// <param name="Message">The message.</param>
/// <param name="Error">That of its exception; null when it has none, or has it in itself.</param>
/// <param name="Count">How often it came in a row.</param>
internal sealed record FailureRow(DateTimeOffset Time, bool IsError, string Message, string? Error, int Count);

[JsonSourceGenerationOptions(JsonSerializerDefaults.Web)]
[JsonSerializable(typeof(PartsReport))]
internal sealed partial class PartsJson : JsonSerializerContext;
