using System.Text.Json;
using System.Text.Json.Serialization;
using Daybook.Core.Rpc;

namespace Daybook.Core.Operations;

/// <summary>What some books have besides partitions and projections.</summary>
/// <param name="Subscriptions">The named subscriptions.</param>
/// <param name="Plugins">The plugins that serve.</param>
/// <param name="Failures">The last warnings and errors of this process, the newest first.</param>
internal sealed record PartsReport(IReadOnlyList<SubscriptionRow> Subscriptions, IReadOnlyList<PluginRow> Plugins,
    IReadOnlyList<FailureRow> Failures)
{
    public static Query<PartsReport> All { get; } = Query.OfRunningBook("api/parts", PartsJson.Default.PartsReport,
        async (book, _, token) => new(
            await SubscriptionsAsync(book, token).ConfigureAwait(false), [.. book.Plugins()],
            await FailuresAsync(book, token).ConfigureAwait(false)));

    private static async Task<FailureRow[]> FailuresAsync(RunningBook book, CancellationToken token)
    {
        if (book.Failures.Rows is [])
            return [];
        var local = book.Local?.Features.Services.Find<RemovedWarnings>();
        var own = local is null ? [] : await local.ReadAsync(token).ConfigureAwait(false);
        var ofOwner = book is { Local: not null, Stored: null } ? [] : await MarksOfOwnerAsync(book, token).ConfigureAwait(false);
        book.Failures.DropBefore([.. own, .. ofOwner]);
        return book.Failures.Rows;
    }

    /// <summary>A client has no store, and the store of an earlier level has no mark. Every owner takes part in a removal.</summary>
    private static async Task<string[]> MarksOfOwnerAsync(RunningBook book, CancellationToken token)
    {
        var partitions = (await book.Watch.LookAsync(token).ConfigureAwait(false)).Report.Partitions;
        try
        {
            return partitions.FirstOrDefault(each => each.OwnedBy is not null) is { } served
                ? await book.QueryAsync(new RemovalMarksQuery(served.Partition), token).ConfigureAwait(false)
                : [];
        }
        catch (DaybookException e) when (RpcRequest.IsUnknownKind(e))
        {
            return []; // Daybook 0.6.0 leaves no marks
        }
    }

    private static async Task<IReadOnlyList<SubscriptionRow>> SubscriptionsAsync(RunningBook book, CancellationToken token)
    {
        if (book is { Local: not null, Stored: null })
            return [];
        var look = await book.Watch.LookAsync(token).ConfigureAwait(false);
        var rows = await ListAsync(book, look.Report.Partitions, token).ConfigureAwait(false);
        var problems = book.Local?.Engine.Consumers.SubscriptionProblems();
        return [.. rows.Select(row => row with { Problem = problems?[row.Name].FirstOrDefault() ?? row.Problem })];
    }

    private static async Task<IReadOnlyList<SubscriptionRow>> ListAsync(
        RunningBook book, IReadOnlyList<PartitionStatus> partitions, CancellationToken token)
    {
        long[] heads = [.. partitions.Select(each => each.Head?.Value ?? 0)];
        if (book.Consumers is { } registry)
            return await registry.DescribeSubscriptionsAsync(heads, token).ConfigureAwait(false);
        return partitions.FirstOrDefault(each => each.OwnedBy is not null) is not { } served ? []
            : await book.QueryAsync(new SubscriptionsQuery(served.Partition, heads), token).ConfigureAwait(false);
    }
}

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
/// <param name="Error">The type, message and causes of its exception; null when it has none, or has it in itself.</param>
/// <param name="Count">How often it came in a row.</param>
internal sealed record FailureRow(DateTimeOffset Time, bool IsError, string Message, string? Error, int Count);

[JsonSourceGenerationOptions(JsonSerializerDefaults.Web)]
[JsonSerializable(typeof(PartsReport))]
[JsonSerializable(typeof(string[]))]
internal sealed partial class PartsJson : JsonSerializerContext;
