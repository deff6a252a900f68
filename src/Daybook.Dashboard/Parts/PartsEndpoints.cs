using Daybook.AspNetCore;
using Daybook.Core.Consumers;
using Daybook.Core.Log;
using Daybook.Core.Operations;
using Daybook.Core.Partition;
using Daybook.Core.Rpc;
using Daybook.Dashboard.Books;
using Daybook.Plugins;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using Microsoft.Extensions.Logging;

namespace Daybook.Dashboard.Parts;

/// <summary>Subscriptions, plugins, what was logged, and partitions one by one with their ledgers.</summary>
internal sealed class PartsEndpoints(ShownBook book, BookWatch watch, RecentFailures failures)
{
    public static void Map(RouteGroupBuilder group, ShownBook book, BookWatch watch, ILoggerFactory logging)
    {
        var failures = new RecentFailures(book.Time);
        logging.AddProvider(failures);
        var endpoints = new PartsEndpoints(book, watch, failures);
        group.MapGet("api/parts", endpoints.PartsAsync);
        group.MapGet("api/partitions/{partition:int}", endpoints.PartitionAsync);
    }

    private async Task<IResult> PartsAsync(CancellationToken cancellationToken)
    {
        var plugins = book.ServiceOf<IPlugins>()?.List ?? [];
        return TypedResults.Json(new PartsReport(
            await SubscriptionsAsync(cancellationToken).ConfigureAwait(false),
            [.. plugins.Select(plugin => new PluginRow(plugin.Name, plugin.Version, plugin.Commands, plugin.Quarantined))], failures.Rows),
            PartsJson.Default.PartsReport);
    }

    /// <summary>Those that the coordinator knows. A client of silos has none, and shows none.</summary>
    private async Task<List<SubscriptionRow>> SubscriptionsAsync(CancellationToken cancellationToken)
    {
        var rows = new List<SubscriptionRow>();
        if (book.Own is not { Storage.Value.Coordinator: { } coordinator, Client.Partitions: var partitions })
            return rows;
        var heads = (await watch.LookAsync(cancellationToken).ConfigureAwait(false)).Report.Partitions;
        foreach (var key in await coordinator.ListAsync(SubscriptionRecords.Prefix, cancellationToken).ConfigureAwait(false))
        {
            var name = key[(SubscriptionRecords.Prefix.Length + 1)..];
            if (await new SubscriptionRecord(partitions, name).ReadAsync(cancellationToken).ConfigureAwait(false) is { } state)
                rows.Add(new SubscriptionRow(name, state.Members.Count, BehindOf(state, heads), state.Parked.Count,
                    state.Parked is [.., var last] ? last.Reason : null));
        }
        return rows;
    }

    private static long BehindOf(SubscriptionState state, IReadOnlyList<PartitionStatus> heads)
    {
        var position = BookPosition.Parse(state.Position);
        return heads.Sum(partition => Math.Max(0, (partition.Head?.Value ?? 0) - position.Places[partition.Partition.Value].Next.Value));
    }

    private async Task<IResult> PartitionAsync(int partition, CancellationToken cancellationToken)
    {
        var look = await watch.LookAsync(cancellationToken).ConfigureAwait(false);
        if (partition < 0 || partition >= look.Report.Partitions.Count)
            throw HttpProblemException.NotFound(
                $"The book has {look.Report.Partitions.Count} partitions, numbered from 0; there is no partition {partition}.");
        var status = look.Report.Partitions[partition];
        var projections = look.Report.Projections.Where(projection => projection.Partition.Value == partition);
        return TypedResults.Json(new PartitionReport(
            status.OwnedBy, status.Epoch?.Value, status.Head?.Value, look.TroubleOf(status),
            [.. look.Report.Partitions.Select(each => each.OwnedBy).OfType<string>().Where(other => other != status.OwnedBy).Distinct()
                .Order(StringComparer.Ordinal)],
            [.. projections.Select(
                each => new ProjectionRow(each.Projection.Label, $"{each.State}", each.Checkpoint.Value, each.Lag, each.Error))],
            [.. (await LockWaitsAsync(status, cancellationToken).ConfigureAwait(false)).Select(
                wait => new LockWaitRow(wait.Stream.Value, wait.Holder, wait.Waiting))],
            await JournalAsync(status.Partition, cancellationToken).ConfigureAwait(false)), PartsJson.Default.PartitionReport);
    }

    private async Task<JournalReport?> JournalAsync(PartitionId partition, CancellationToken cancellationToken) =>
        await book.ManifestAsync(partition, cancellationToken).ConfigureAwait(false) is { } manifest
            ? new JournalReport(
                manifest.Start.Value, (manifest.RecoveryPoint?.Offset ?? manifest.Start).Value,
                [.. manifest.Ledgers.Select(ledger => new LedgerRow(ledger.Id.Value, ledger.First.Value, ledger.Rewritten?.Value))])
            : null;

    private async Task<IReadOnlyList<LockWait>> LockWaitsAsync(PartitionStatus status, CancellationToken cancellationToken)
    {
        if (status.LockWaits == 0)
            return [];
        var client = await book.ConnectedAsync(cancellationToken).ConfigureAwait(false);
        return await client.Partitions.QueryAsync(new LockWaitsQuery(status.Partition), cancellationToken).ConfigureAwait(false);
    }
}
