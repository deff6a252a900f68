using System.Text;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using Daybook.Coordination;

namespace Daybook.Core.Log;

/// <summary>The unfinished orders of a book, and the progress of each partition. Layout in docs/internals/journal-format.md.</summary>
internal sealed class RemovalStore(ICoordinator coordinator, PartitionMap map)
{
    /// <summary>How long before its end a removal is announced to the readers in other processes.</summary>
    public static readonly TimeSpan Notice = TimeSpan.FromSeconds(1);

    /// <summary>The record whose version changes with each announcement.</summary>
    public static ValueTask<CoordinationRecord?> ReadLastAsync(ICoordinator records, CancellationToken cancellationToken) =>
        records.ReadAsync(BookKeys.LastRemoval, cancellationToken);

    public static RemovalOrder? OrderIn(CoordinationRecord? record) => Parse(record, RemovalJson.Default.RemovalOrder);

    /// <summary>Stores an order. A forced one also forces the unfinished order that has its id.</summary>
    /// <returns>False if an unfinished order with other content has its id.</returns>
    public async ValueTask<bool> TryPlaceAsync(RemovalOrder order, CancellationToken cancellationToken)
    {
        while (true)
        {
            var record = await coordinator.ReadAsync(KeyOf(order.Id), cancellationToken).ConfigureAwait(false);
            var placed = OrderIn(record);
            var isSame = placed is null || (placed.Kind == order.Kind && placed.Content == order.Content);
            if (placed is not null && (placed.Force || !order.Force))
                return isSame;
            var stored = placed is null ? order : placed with { Force = true };
            var bytes = JsonSerializer.SerializeToUtf8Bytes(stored, RemovalJson.Default.RemovalOrder);
            var written = await coordinator.TryWriteAsync(KeyOf(order.Id), bytes, record?.Version, cancellationToken).ConfigureAwait(false);
            if (written is not null)
                return isSame;
        }
    }

    /// <summary>The unfinished orders, by id.</summary>
    public async ValueTask<List<RemovalOrder>> ListAsync(CancellationToken cancellationToken)
    {
        var orders = new List<RemovalOrder>();
        var keys = await coordinator.ListAsync(BookKeys.Removals, cancellationToken).ConfigureAwait(false);
        foreach (var key in keys.Order(StringComparer.Ordinal))
        {
            if (await ReadAsync(key[(BookKeys.Removals.Length + 1)..], cancellationToken).ConfigureAwait(false) is { } order)
                orders.Add(order);
        }
        return orders;
    }

    /// <returns>Null if no unfinished order has the id.</returns>
    public async ValueTask<RemovalOrder?> ReadAsync(string id, CancellationToken cancellationToken) =>
        OrderIn(await coordinator.ReadAsync(KeyOf(id), cancellationToken).ConfigureAwait(false));

    /// <summary>The progress of all partitions, in their order.</summary>
    public async ValueTask<RemovalProgress[]> ProgressAsync(RemovalOrder order, CancellationToken cancellationToken)
    {
        var records = await Task.WhenAll(map.All.Select(each => coordinator.ReadAsync(KeyOf(order, each), cancellationToken).AsTask()))
            .ConfigureAwait(false);
        return Array.ConvertAll(records, record =>
            Parse(record, RemovalJson.Default.RemovalProgress) is { } found && found.Token == order.Token ? found : new(order.Token));
    }

    public async ValueTask<RemovalStatus> StatusAsync(RemovalOrder order, CancellationToken cancellationToken)
    {
        var all = await ProgressAsync(order, cancellationToken).ConfigureAwait(false);
        return new(order.Id, order.Kind, all.Length, all.Count(each => each.Step == RemovalStep.Done),
            all.Sum(each => Math.Max(each.End, each.Next)), all.Sum(each => each.Next),
            all.Select(each => each.Error).FirstOrDefault(error => error is not null));
    }

    /// <summary>Stores progress. An earlier owner may overwrite it, which only makes the present one repeat some steps.</summary>
    public async ValueTask SaveAsync(
        RemovalOrder order, PartitionId partition, RemovalProgress progress, CancellationToken cancellationToken)
    {
        var (key, bytes) = (KeyOf(order, partition), JsonSerializer.SerializeToUtf8Bytes(progress, RemovalJson.Default.RemovalProgress));
        var before = await coordinator.ReadAsync(key, cancellationToken).ConfigureAwait(false);
        await coordinator.TryPutAsync(key, bytes, before?.Version, cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Announces and deletes an order that all partitions have finished, and deletes the progress of earlier ones.</summary>
    /// <remarks>Without <c>waitForReaders</c>, the order has changed no record, and is not announced.</remarks>
    public async ValueTask CompleteAsync(RemovalOrder order, Func<Task>? waitForReaders, CancellationToken cancellationToken)
    {
        var record = await coordinator.ReadAsync(KeyOf(order.Id), cancellationToken).ConfigureAwait(false);
        if (OrderIn(record)?.Token == order.Token)
        {
            if (waitForReaders is not null)
            {
                var last = await ReadLastAsync(coordinator, cancellationToken).ConfigureAwait(false);
                var token = Encoding.ASCII.GetBytes(order.Token.ToString());
                await coordinator.TryPutAsync(BookKeys.LastRemoval, token, last?.Version, cancellationToken).ConfigureAwait(false);
                await waitForReaders().ConfigureAwait(false);
            }
            await DeleteAsync(record!, cancellationToken).ConfigureAwait(false);
        }
        var keys = await coordinator.ListAsync(BookKeys.RemovalProgress, cancellationToken).ConfigureAwait(false);
        var orders = await ListAsync(cancellationToken).ConfigureAwait(false);
        foreach (var key in keys.Except(orders.SelectMany(other => map.All.Select(each => KeyOf(other, each))), StringComparer.Ordinal))
        {
            if (await coordinator.ReadAsync(key, cancellationToken).ConfigureAwait(false) is { } progress)
                await DeleteAsync(progress, cancellationToken).ConfigureAwait(false);
        }
    }

    private async Task DeleteAsync(CoordinationRecord record, CancellationToken cancellationToken)
    {
        try
        {
            await coordinator.DeleteAsync(record.Key, record.Version, cancellationToken).ConfigureAwait(false);
        }
        catch (DaybookException e) when (e.Code == ErrorCode.VersionMismatch)
        {
            // Another process has written or deleted the record. The next pass reads it again.
        }
    }

    private static T? Parse<T>(CoordinationRecord? record, JsonTypeInfo<T> type)
        where T : class => record is null ? null : VersionedRecord.Parse(record.Key, record.Value.Span, RemovalOrder.NewestFormat, type);

    private static string KeyOf(string id) => $"{BookKeys.Removals}/{id}";

    private static string KeyOf(RemovalOrder order, PartitionId partition) => $"{BookKeys.RemovalProgress}/{order.Id}.{partition}";
}
