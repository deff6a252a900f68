using Daybook.Core.Log;
using Daybook.Core.Model;
using Daybook.Core.Rpc;

namespace Daybook.Core.Features;

/// <summary>Keeps a program from truncating the events of aggregates whose snapshots it cannot write.</summary>
internal static class CategoryCheck
{
    /// <summary>
    /// Reads the records again, because another release may have added a category since this one opened the book. Looks for streams in all
    /// partitions, because the unique values of an aggregate are claimed in other partitions than its own.
    /// </summary>
    /// <exception cref="DaybookException"><see cref="ErrorCode.InvalidArgument"/>: the model lacks a category that has streams.</exception>
    public static async ValueTask RequireAllAsync(
        StoredBook storage, BookModel model, IPartitionClient partitions, CancellationToken cancellationToken)
    {
        var records = await ShapeRecords.ReadAsync(storage.Coordinator, cancellationToken).ConfigureAwait(false);
        var missing = records.Categories.Keys.Except(model.Aggregates.Select(aggregate => aggregate.Category))
            .Except(model.Shapes.Known.Retired);
        foreach (var category in missing.Order(StringComparer.Ordinal))
        {
            if (await partitions.StreamsAsync($"{category}/", cancellationToken)
                .AnyAsync(found => model.AggregateOf(found.Stream) is null, cancellationToken).ConfigureAwait(false))
                throw new DaybookException(ErrorCode.InvalidArgument,
                    $"Nothing was truncated, because this program has no state for '{category}'. Without snapshots those aggregates " +
                    "would become unreadable. Truncate with all handlers and plugins of the application. If the category is no longer " +
                    $"used, call RetireCategory(\"{category}\") on the builder.");
        }
    }
}
