using System.Globalization;
using System.Runtime.CompilerServices;
using System.Text.Json;
using Daybook.Cli.Nodes;
using Daybook.Core.Consumers;
using Daybook.Core.Log;
using Daybook.Core.Model;
using Daybook.Core.Rpc;
using Daybook.Projections;

namespace Daybook.Cli.Views;

/// <summary>Looks at a book through one of its nodes, which may ask the others.</summary>
internal sealed class NodeView(NodeClient node) : IBookView
{
    private const int Together = 16;
    private const int RowsOfPage = 200;

    public async Task<IReadOnlyList<PartitionReport>> PartitionsAsync(CancellationToken cancellationToken)
    {
        var rows = await RowsAsync(cancellationToken).ConfigureAwait(false);
        return await ForEachAsync(rows.Count, async (partition, token) =>
        {
            var row = rows[partition];
            var journal = (await node.GetAsync<Partition>(Address($"api/partitions/{partition}"), token).ConfigureAwait(false)).Journal;
            return new PartitionReport(partition, row.Owner, row.Epoch, journal?.Start, row.Head, journal?.Ledgers.Count,
                row.Head - journal?.RecoveryPoint);
        }, cancellationToken).ConfigureAwait(false);
    }

    public async Task<IReadOnlyList<LeaseReport>> LeasesAsync(CancellationToken cancellationToken) =>
        [.. (await RowsAsync(cancellationToken).ConfigureAwait(false)).Select(row => new LeaseReport(row.Partition, row.Owner, row.Epoch))];

    public async IAsyncEnumerable<StreamReport> StreamsAsync(string prefix, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        var (map, seen) = (new PartitionMap(await CountAsync(cancellationToken).ConfigureAwait(false)), new HashSet<string>());
        for (var from = ""; from is not null;)
        {
            var found = await node.GetAsync<FoundStreams>(
                Address($"api/streams?search={Uri.EscapeDataString(prefix)}{(from.Length > 0 ? $"&from={from}" : "")}"), cancellationToken)
                .ConfigureAwait(false);
            foreach (var row in found.Streams)
            {
                if (row.Stream.StartsWith(prefix, StringComparison.Ordinal) && seen.Add(row.Stream)) // it finds whole keys as well
                    yield return new StreamReport(row.Stream, row.Version, map.Of(new StreamId(row.Stream)).Value);
            }
            from = found.Next;
        }
    }

    public async IAsyncEnumerable<RecordedEvent> EventsAsync(StreamId stream, long from, int? last,
        [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        var first = last is { } count
            ? Math.Max(from, await VersionAsync(stream, cancellationToken).ConfigureAwait(false) - count + 1) : from;
        for (long? next = first; next is { } version;)
        {
            var page = await node.GetAsync<Records>(
                Address($"api/records?stream={Uri.EscapeDataString(stream.Value)}&from={version}"), cancellationToken)
                .ConfigureAwait(false);
            foreach (var recorded in page.Events)
                yield return EventJson.Read(recorded);
            next = page.Next;
        }
    }

    public async Task<IReadOnlyList<MeasuredFeed>> FeedsAsync(CancellationToken cancellationToken) =>
        await ForEachAsync(await CountAsync(cancellationToken).ConfigureAwait(false), async (partition, token) =>
        {
            var range = await node.GetAsync<Records>(Address($"api/records/{partition}"), token).ConfigureAwait(false);
            return new MeasuredFeed(new PartitionId(partition), new JournalOffset(range.Start), new JournalOffset(range.End),
                (from, most, reading) => ReadAsync(partition, from, most, reading));
        }, cancellationToken).ConfigureAwait(false);

    public async Task<StateHistory> StatesAsync(StreamId stream, string? application, CancellationToken cancellationToken)
    {
        var version = await VersionAsync(stream, cancellationToken).ConfigureAwait(false);
        return version == 0
            ? throw new DaybookException(ErrorCode.InvalidArgument, $"There is no stream '{stream}' in this book.")
            : new StateHistory(stream, version, async at => JsonElement.Parse((await node.GetAsync<PastState>(
                Address($"api/state?stream={Uri.EscapeDataString(stream.Value)}&version={at}"), cancellationToken).ConfigureAwait(false))
                .State ?? "null"));
    }

    public Task<OutcomeReport> OutcomeAsync(CommandId command, CancellationToken cancellationToken) =>
        node.GetAsync<OutcomeReport>($"api/outcomes/{command.Value}", cancellationToken);

    public Task<TransactionsReport> InDoubtAsync(CancellationToken cancellationToken) =>
        node.GetAsync<TransactionsReport>("api/transactions", cancellationToken);

    public async Task SettleAsync(IEnumerable<int> partitions, CancellationToken cancellationToken)
    {
        foreach (var partition in partitions)
            await node.ActAsync("settle", new { partition }, cancellationToken).ConfigureAwait(false);
    }

    public ValueTask DisposeAsync()
    {
        node.Dispose();
        return default;
    }

    /// <summary>A node that has nothing new answers so after a while.</summary>
    private async ValueTask<FeedBatch> ReadAsync(int partition, JournalOffset from, int most, CancellationToken cancellationToken)
    {
        Records batch;
        do
            batch = await node.GetAsync<Records>(Address($"api/records/{partition}?from={from.Value}&count={most}"), cancellationToken)
                .ConfigureAwait(false);
        while (batch.Next == from.Value);
        return new FeedBatch(from, new JournalOffset(batch.Next!.Value), [.. batch.Events.Select(EventJson.Read)]);
    }

    private async Task<IReadOnlyList<Row>> RowsAsync(CancellationToken cancellationToken)
    {
        var rows = new List<Row>();
        Page page;
        do
            rows.AddRange((page = await node.GetAsync<Page>(Address($"api/partitions?from={rows.Count}&count={RowsOfPage}"),
                cancellationToken).ConfigureAwait(false)).Rows);
        while (rows.Count < page.Count);
        return rows;
    }

    private async Task<int> CountAsync(CancellationToken cancellationToken) =>
        (await node.GetAsync<Page>("api/partitions?count=0", cancellationToken).ConfigureAwait(false)).Count;

    /// <summary>How many events a stream has.</summary>
    private async Task<long> VersionAsync(StreamId stream, CancellationToken cancellationToken) =>
        (await node.GetAsync<StreamPage>($"api/events?stream={Uri.EscapeDataString(stream.Value)}", cancellationToken)
            .ConfigureAwait(false)).Version;

    private static async Task<T[]> ForEachAsync<T>(int partitions, Func<int, CancellationToken, Task<T>> ask,
        CancellationToken cancellationToken)
    {
        var answers = new T[partitions];
        var limits = new ParallelOptions { MaxDegreeOfParallelism = Together, CancellationToken = cancellationToken };
        await Parallel.ForAsync(0, partitions, limits,
            async (partition, token) => answers[partition] = await ask(partition, token).ConfigureAwait(false)).ConfigureAwait(false);
        return answers;
    }

    private static string Address(FormattableString address) => address.ToString(CultureInfo.InvariantCulture);

    private sealed record Page(int Count, IReadOnlyList<Row> Rows);

    private sealed record Row(int Partition, string? Owner, long? Epoch, long? Head);

    private sealed record Partition(Journal? Journal);

    private sealed record Journal(long Start, long RecoveryPoint, IReadOnlyList<JsonElement> Ledgers);

    private sealed record FoundStreams(IReadOnlyList<FoundStream> Streams, string? Next);

    private sealed record FoundStream(string Stream, long Version);

    private sealed record StreamPage(long Version);

    private sealed record PastState(string? State);

    private sealed record Records(IReadOnlyList<JsonElement> Events, long? Next, long Start, long End);
}
