using System.Collections.Concurrent;
using Daybook.Core.Partition;
using Daybook.Core.Rpc;
using Daybook.Dashboard.Books;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;

namespace Daybook.Dashboard.Outcomes;

/// <summary>What became of commands, and which transactions are still in doubt.</summary>
internal sealed class OutcomeEndpoints(ShownBook book, BookWatch watch)
{
    public static void Map(RouteGroupBuilder group, ShownBook book, BookWatch watch)
    {
        var endpoints = new OutcomeEndpoints(book, watch);
        group.MapGet("api/outcomes/{id:guid}", endpoints.OutcomeAsync);
        group.MapGet("api/transactions", endpoints.InDoubtAsync);
    }

    private async Task<IResult> OutcomeAsync(Guid id, CancellationToken cancellationToken)
    {
        var client = await book.ConnectedAsync(cancellationToken).ConfigureAwait(false);
        var command = new CommandId(id);
        var outcome = await client.OutcomeOfAsync(command, null, cancellationToken).ConfigureAwait(false);
        return TypedResults.Json(OutcomeReport.Of(command, outcome), OutcomeJson.Default.OutcomeReport);
    }

    /// <summary>The owners know since when they are in doubt, so only those that are need to be asked for more.</summary>
    private async Task<IResult> InDoubtAsync(CancellationToken cancellationToken)
    {
        var client = await book.ConnectedAsync(cancellationToken).ConfigureAwait(false);
        var partitions = (await watch.LookAsync(cancellationToken).ConfigureAwait(false)).Report.Partitions;
        var doubtful = partitions.Where(each => each.InDoubtFor > TimeSpan.Zero).Select(each => each.Partition).ToList();
        var participants = await AskAsync(client, doubtful, cancellationToken).ConfigureAwait(false);
        var coordinators = await AskAsync(client,
            participants.Values.SelectMany(report => report.Prepared).Select(prepared => prepared.Id.Coordinator).Distinct(),
            cancellationToken).ConfigureAwait(false);
        var rows = participants.SelectMany(each => each.Value.Prepared.Select(prepared => new PreparedReport(
            prepared.Id.ToString(), each.Key.Value, prepared.Id.Coordinator.Value,
            coordinators.TryGetValue(prepared.Id.Coordinator, out var decided) ? decided.Committed.Contains(prepared.Id) : null,
            prepared.Streams)));
        return TypedResults.Json(new TransactionsReport([.. rows], [.. partitions.Where(each => each.OwnedBy is null)
            .Select(each => each.Partition.Value)]), OutcomeJson.Default.TransactionsReport);
    }

    /// <summary>What some partitions answer. One that has lost its owner meanwhile is left out.</summary>
    private static async Task<IReadOnlyDictionary<PartitionId, InDoubtReport>> AskAsync(
        BookClient client, IEnumerable<PartitionId> partitions, CancellationToken cancellationToken)
    {
        var answers = new ConcurrentDictionary<PartitionId, InDoubtReport>();
        await Parallel.ForEachAsync(partitions, cancellationToken, async (partition, token) =>
        {
            try
            {
                answers[partition] = await client.Partitions.QueryAsync(new InDoubtQuery(partition, asksAgain: false), token)
                    .ConfigureAwait(false);
            }
            catch (DaybookException e) when (e.IsTransient)
            {
                // its row shows that nobody answers
            }
        }).ConfigureAwait(false);
        return answers;
    }
}
