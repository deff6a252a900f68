using System.Text.Json;
using System.Text.Json.Serialization;
using Daybook.Core.Consumers;
using Daybook.Core.Log;
using Daybook.Reactions;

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
        if (book.Stored is not { } stored)
            return [];
        var partitions = (await book.Watch.LookAsync(cancellationToken).ConfigureAwait(false)).Report.Partitions;
        return await SubscriptionsAsync(stored, [.. partitions.Select(each => each.Head?.Value)], cancellationToken).ConfigureAwait(false);
    }

    public static async Task<List<SubscriptionRow>> SubscriptionsAsync(StoredBook book, long?[] heads, CancellationToken token)
    {
        var rows = new List<SubscriptionRow>();
        foreach (var each in await StoredSubscription.ListAsync(book, token).ConfigureAwait(false))
        {
            var parked = ParkedEvents.Merge(each.State,
                each.State.HasLetters ? await ParkedLetters.ListAsync(new(book.Coordinator), each.Name, token).ConfigureAwait(false) : []);
            var lag = heads.Index().Sum(head => Math.Max(0, head.Item - each.NextIn(new(head.Index))?.Value ?? 0));
            rows.Add(new(each.Name, each.State.Members.Count, lag, parked.Count, parked is [.., var last] ? last.Reason : null));
        }
        return rows;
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
