using System.Diagnostics.CodeAnalysis;
using System.Globalization;
using System.Reflection;
using System.Runtime.CompilerServices;
using System.Text.Json;
using System.Text.Json.Nodes;
using Daybook.Core.Consumers;
using Daybook.Core.Log;
using Daybook.Projections;

namespace Daybook.Core.Operations;

/// <summary>Runs queries on a node of a book, and reads the reports that it returns. The node may be of an older release.</summary>
internal sealed partial class NodeOperations(NodeClient node) : BookOperations
{
    private const int MaxConcurrentRequests = 16;

    public override async Task<IReadOnlyList<PartitionSummary>> PartitionsAsync(bool withJournals, CancellationToken cancellationToken)
    {
        var (rows, rule) = (new List<PartitionRow>(), PlacementRule.Spread.ToString());
        for (var count = 1; rows.Count < count;)
        {
            var page = await RunAsync(PartitionQueries.List, [("from", Text(rows.Count))], cancellationToken).ConfigureAwait(false);
            rows.AddRange(page.Rows);
            (count, rule) = (page.Count, page.Placement ?? rule);
        }
        return await ForEachAsync(rows.Count, async (partition, token) =>
        {
            var details = withJournals
                ? await RunAsync(PartitionQueries.Details, [("partition", Text(partition))], token).ConfigureAwait(false)
                : null;
            var row = rows[partition];
            return PartitionSummary.Of(partition, row.Owner, row.Epoch, row.Head, details?.Journal) with
            {
                Placement = rule,
                Address = details?.Owner == row.Owner ? details?.Address : null,
            };
        }, cancellationToken).ConfigureAwait(false);
    }

    public override async IAsyncEnumerable<StreamReport> StreamsAsync(
        string prefix, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        var (map, seen) = (await MapAsync(cancellationToken).ConfigureAwait(false), new HashSet<string>());
        FoundStreams? page = null;
        do
        {
            var isFirst = page is null; // it begins with the streams that have the text as their whole key, which may come again
            page = await RunAsync(StreamFinder.Search, [("search", prefix), ("from", page?.Next), ("tenant", OnlyTenant)],
                cancellationToken).ConfigureAwait(false);
            foreach (var row in page.Streams)
            {
                if (row.Stream.StartsWith(prefix, StringComparison.Ordinal)
                    && (isFirst ? seen.Add(row.Stream) : !seen.Contains(row.Stream)))
                    yield return new StreamReport(row.Stream, row.Version, map.Of(new StreamId(row.Stream)).Value);
            }
        }
        while (page.Next is not null);
    }

    public override async IAsyncEnumerable<RecordedEvent> EventsAsync(
        StreamId stream, long from, int? last, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        if (last is { } count)
            from = Math.Max(from, await VersionAsync(stream, cancellationToken).ConfigureAwait(false) - count + 1);
        for (long? next = from; next is { } version;)
        {
            var page = await RunAsync(RecordPage.OfStream, [("stream", stream.Value), ("from", Text(version))], cancellationToken)
                .ConfigureAwait(false);
            foreach (var sent in page.Events)
                yield return sent.ToEvent();
            next = page.Next;
        }
    }

    [RequiresUnreferencedCode(TypeReflection.Needed)]
    [RequiresDynamicCode(TypeReflection.Needed)]
    protected override async Task<StateHistory> HistoryAsync(
        StreamId stream, string? application, Func<string, Assembly> load, CancellationToken cancellationToken)
    {
        var version = await VersionAsync(stream, cancellationToken).ConfigureAwait(false);
        return version == 0 ? throw StateHistory.NoStream(stream) : new StateHistory(stream, version, async at =>
        {
            var state = await RunAsync(StreamQueries.State, [("stream", stream.Value), ("version", Text(at))], cancellationToken)
                .ConfigureAwait(false);
            return JsonElement.Parse(state.State ?? "null");
        });
    }

    public override async Task SettleAsync(IEnumerable<int> partitions, CancellationToken cancellationToken)
    {
        foreach (var partition in partitions)
            await node.ActAsync("settle", new() { ["partition"] = partition }, cancellationToken).ConfigureAwait(false);
    }

    public override async Task<(long Events, string Note)> RewindAsync(RewindOrder order, CancellationToken cancellationToken)
    {
        var body = new JsonObject
        {
            ["reaction"] = order.Reaction, ["since"] = order.Since, ["position"] = order.Position, ["dryRun"] = order.DryRun,
            ["events"] = order.Events,
        };
        if (order.IncludeUnhandled) // a node of 0.6.0 rejects the member
            body["includeUnhandled"] = true;
        var result = await node.PostAsync("rewind", body, cancellationToken).ConfigureAwait(false);
        return ((long)result!["events"]!, (string)result["note"]!);
    }

    public override ValueTask DisposeAsync()
    {
        node.Dispose();
        return default;
    }

    protected override Task<string?> ActAsync(string name, JsonObject body, CancellationToken cancellationToken) =>
        node.ActAsync(name, body, cancellationToken);

    protected override async Task<TReport> RunAsync<TReport>(
        Query<TReport> query, (string Name, string? Value)[] arguments, CancellationToken cancellationToken) =>
        query.Read(await node.GetAsync(AddressOf(query.Route, arguments), cancellationToken).ConfigureAwait(false));

    protected override async Task<IReadOnlyList<MeasuredFeed>> FeedsAsync(
        bool withCopies, (string? Prefix, string? Type) only, CancellationToken cancellationToken) => withCopies
        ? throw new DaybookException(ErrorCode.InvalidArgument,
            "A node does not serve the copies of tagged events. Stop the application, and pass the book's folder or store as --book.")
        : await ForEachAsync((await MapAsync(cancellationToken).ConfigureAwait(false)).Count, async (partition, token) =>
        {
            var range = await RunAsync(RecordPage.OfPartition, [("partition", Text(partition))], token).ConfigureAwait(false);
            return new MeasuredFeed(new PartitionId(partition), new JournalOffset(range.Start ?? 0), new JournalOffset(range.End ?? 0),
                (from, limit, reading) => PollAsync(partition, from, limit.Records, only, reading));
        }, cancellationToken).ConfigureAwait(false);

    /// <summary>Repeats the long poll until the partition has new records.</summary>
    private async ValueTask<FeedBatch> PollAsync(
        int partition, JournalOffset from, int count, (string? Prefix, string? Type) only, CancellationToken cancellationToken)
    {
        (string, string?)[] arguments =
            [("partition", Text(partition)), ("from", Text(from.Value)), ("count", Text(count)),
                ("prefix", only.Prefix), ("type", only.Type), ("tenant", OnlyTenant)];
        while (true)
        {
            var page = await RunAsync(RecordPage.OfPartition, arguments, cancellationToken).ConfigureAwait(false);
            if (page.Next != from.Value)
                return new FeedBatch(from, new JournalOffset(page.Next!.Value), [.. page.Events.Select(sent => sent.ToEvent())]);
        }
    }

    private async Task<PartitionMap> MapAsync(CancellationToken cancellationToken)
    {
        var page = await RunAsync(PartitionQueries.List, [("count", "0")], cancellationToken).ConfigureAwait(false);
        return new PartitionMap(page.Count, PlacementRule.FromStored(page.Placement));
    }

    private async Task<long> VersionAsync(StreamId stream, CancellationToken cancellationToken) =>
        (await RunAsync(StreamQueries.Events, [("stream", stream.Value)], cancellationToken).ConfigureAwait(false)).Version;

    /// <summary>Fills in the parameters of a route template. The other arguments become the query string.</summary>
    private static string AddressOf(string route, (string Name, string? Value)[] arguments)
    {
        var (segments, query) = (route.Split('/'), new List<string>());
        foreach (var (name, value) in arguments.Where(argument => argument.Value is not null))
        {
            var index = Array.FindIndex(segments, segment => segment is ['{', .. var parameter, '}'] && parameter.Split(':')[0] == name);
            if (index >= 0)
                segments[index] = Uri.EscapeDataString(value!);
            else
                query.Add($"{name}={Uri.EscapeDataString(value!)}");
        }
        return string.Join('/', segments) + (query.Count > 0 ? $"?{string.Join('&', query)}" : "");
    }

    private static async Task<T[]> ForEachAsync<T>(
        int partitions, Func<int, CancellationToken, Task<T>> request, CancellationToken cancellationToken)
    {
        var results = new T[partitions];
        var limits = new ParallelOptions { MaxDegreeOfParallelism = MaxConcurrentRequests, CancellationToken = cancellationToken };
        await Parallel.ForAsync(0, partitions, limits,
            async (partition, token) => results[partition] = await request(partition, token).ConfigureAwait(false)).ConfigureAwait(false);
        return results;
    }

    private static string Text(long number) => number.ToString(CultureInfo.InvariantCulture);
}
