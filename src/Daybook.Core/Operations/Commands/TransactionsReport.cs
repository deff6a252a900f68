using System.Collections.Concurrent;
using System.Text.Json;
using System.Text.Json.Serialization;
using Daybook.Core.Partition;

namespace Daybook.Core.Operations;

/// <summary>The transactions in doubt of a book.</summary>
/// <param name="Transactions">Each as often as partitions have prepared it.</param>
/// <param name="Silent">The partitions without an owner that could be asked.</param>
internal sealed record TransactionsReport(IReadOnlyList<PreparedReport> Transactions, IReadOnlyList<int> Silent)
{
    public static Query<TransactionsReport> InDoubt { get; } =
        Query.OfAnyBook("api/transactions", TransactionsJson.Default.TransactionsReport, JoinAsync);

    /// <summary>Joins what the participants have prepared with what their coordinators have decided.</summary>
    private static async Task<TransactionsReport> JoinAsync(IBookSource book, QueryArguments _, CancellationToken cancellationToken)
    {
        var (candidates, silent) = await book.FindInDoubtAsync(cancellationToken).ConfigureAwait(false);
        var participants = await CollectAsync(book, candidates, cancellationToken).ConfigureAwait(false);
        var deciding = participants.Values.SelectMany(report => report.Prepared).Select(prepared => prepared.Id.Coordinator).Distinct();
        var coordinators = await CollectAsync(book, deciding, cancellationToken).ConfigureAwait(false);
        var rows = participants.OrderBy(each => each.Key).SelectMany(each => each.Value.Prepared.Select(prepared => new PreparedReport(
            prepared.Id.ToString(), each.Key.Value, prepared.Id.Coordinator.Value,
            coordinators.GetValueOrDefault(prepared.Id.Coordinator)?.Committed.Contains(prepared.Id), prepared.Streams)));
        return new TransactionsReport([.. rows], [.. silent.Select(partition => partition.Value)]);
    }

    /// <summary>Leaves out the partitions that do not respond.</summary>
    private static async Task<IReadOnlyDictionary<PartitionId, InDoubtReport>> CollectAsync(
        IBookSource book, IEnumerable<PartitionId> partitions, CancellationToken cancellationToken)
    {
        var reports = new ConcurrentDictionary<PartitionId, InDoubtReport>();
        await Parallel.ForEachAsync(partitions, cancellationToken, async (partition, token) =>
        {
            if (await book.TransactionsOfAsync(partition, token).ConfigureAwait(false) is { } report)
                reports[partition] = report;
        }).ConfigureAwait(false);
        return reports;
    }
}

/// <summary>A transaction in doubt.</summary>
/// <param name="Transaction">Its id: partition and epoch of its coordinator, and a number.</param>
/// <param name="Partition">The partition that prepared it.</param>
/// <param name="Coordinator">The partition that decides.</param>
/// <param name="IsCommitted">Whether the coordinator has recorded a commit; null while it has no owner that could be asked. Without a
/// commit it is aborted once no owner of that epoch is left.</param>
/// <param name="Streams">What it holds locked.</param>
internal sealed record PreparedReport(string Transaction, int Partition, int Coordinator, bool? IsCommitted, IReadOnlyList<string> Streams);

[JsonSourceGenerationOptions(JsonSerializerDefaults.Web, DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull)]
[JsonSerializable(typeof(TransactionsReport))]
internal sealed partial class TransactionsJson : JsonSerializerContext;
