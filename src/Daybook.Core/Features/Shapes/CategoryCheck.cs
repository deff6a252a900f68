using Daybook.Core.Log;
using Daybook.Core.Model;

namespace Daybook.Core.Features;

/// <summary>Keeps a program from truncating the events of aggregates whose snapshots it cannot write.</summary>
internal static class CategoryCheck
{
    /// <summary>Reads the records again, because another release may have added a category since this one opened the book.</summary>
    /// <exception cref="DaybookException"><see cref="ErrorCode.InvalidArgument"/>: the model lacks a recorded category.</exception>
    public static async ValueTask RequireAllAsync(StoredBook storage, BookModel model, CancellationToken cancellationToken)
    {
        var records = await ShapeRecords.ReadAsync(storage.Coordinator, cancellationToken).ConfigureAwait(false);
        var missing = records.Categories.Keys.Except(model.Aggregates.Select(aggregate => aggregate.Category))
            .Except(model.Shapes.Known.Retired).Order(StringComparer.Ordinal).ToList();
        if (missing.Count > 0)
            throw new DaybookException(ErrorCode.InvalidArgument,
                $"Nothing was truncated, because this program has no state for {string.Join(", ", missing.Select(name => $"'{name}'"))}. " +
                "Without snapshots those aggregates would become unreadable. Truncate with all handlers and plugins of the application. " +
                $"For a category that is gone for good, call RetireCategory(\"{missing[0]}\") on the builder.");
    }
}
