using Daybook.Core.Consumers;
using Daybook.Projections;

namespace Daybook.Testing.Tests.Lives;

/// <summary>
/// Checks that a read that skips ranges by their summaries returns what the same filter selects from a read of all records. Each step
/// tries a few of the filters.
/// </summary>
internal static class FilterAudit
{
    public const string Subject = "filtered read";

    private const int FiltersInStep = 3;

    private static readonly EventFilter[] s_filters =
    [
        new() { Category = "account" }, new() { Tenant = "north" }, new() { Types = ["life.measured", "life.rang"] },
        new() { Category = "shelf" }, new() { Types = ["life.moved"] }, new() { Category = "order", Tenant = "northeast" },
        new() { Category = "product", Types = ["life.stocked"] }, new() { Tenant = "northeast", Types = ["life.registered"] },
    ];

    /// <summary>Their events have no tags and no upcasts.</summary>
    private static readonly (string Category, string Type)[] s_plain =
        [("alarm", "life.rang"), ("sensor", "life.measured"), ("alarm", "life.adjusted"), ("account", "life.moved")];

    public static async Task CompareAsync(Inspection inspection, IReadOnlyList<FeedBatch> kept, int step)
    {
        var book = inspection.Book;
        var ends = kept.SelectMany(batch => batch.WithCopies ?? batch.Events).GroupBy(each => each.Position.Partition)
            .ToDictionary(events => events.Key, events => events.Last().Position.Offset.Plus(1));
        foreach (var filter in Enumerable.Range(step * FiltersInStep, FiltersInStep).Select(i => s_filters[i % s_filters.Length]))
        {
            var selection = new EventSelection(filter, book.Client.Partitions.Map, book.Client.Models);
            var expected = kept.SelectMany(selection.CountedIn).Where(selection.Has).Select(selection.Present)
                .Where(each => each.Type != DataSubjectForgotten.Type || selection.Partitions.Contains(each.Position.Partition));
            var found = await book.Streams.ReadAllAsync(filter: filter).Select(each => each.Recorded).ToListAsync();
            inspection.Expect(Subject, $"of {selection.Stored}", Describe(expected), Describe(found));
        }
        await CompareWithPlainScanAsync(inspection, kept, Scope.All[step % Scope.All.Count], s_plain[step % s_plain.Length]);
        await CompareTransactionsAsync(inspection, step % 2 == 0 ? "life.moved" : "life.measured");

        string Describe(IEnumerable<RecordedEvent> events) => string.Join(' ', events
            .Where(each => each.Position.Offset < ends.GetValueOrDefault(each.Position.Partition))
            .OrderBy(each => each.Position.Partition.Value).Select(each => $"{each.Stream}@{each.Version}"));
    }

    /// <summary>Reads as an application does in a scope, and selects the expected events without the engine's code.</summary>
    private static async Task CompareWithPlainScanAsync(
        Inspection inspection, IReadOnlyList<FeedBatch> kept, Scope scope, (string Category, string Type) wanted)
    {
        var prefix = $"{wanted.Category}/{(scope.Tenant is null ? "" : scope.Stored(""))}";
        var expected = kept.SelectMany(batch => batch.Events)
            .Where(each => each.Type == wanted.Type && each.Stream.Value.StartsWith(prefix, StringComparison.Ordinal));
        var filter = new EventFilter { Category = wanted.Category, Types = [wanted.Type] };
        var found = await scope.In(inspection.Book).Streams.ReadAllAsync(filter: filter)
            .Select(each => each.Recorded).Where(each => !each.Type.StartsWith("daybook.", StringComparison.Ordinal)).ToListAsync();
        inspection.In(scope).Expect(Subject, $"of {wanted}", Describe(expected), Describe(found));

        static string Describe(IEnumerable<RecordedEvent> events) => string.Join(' ', events.OrderBy(each => each.Position.Partition.Value)
            .Select(each => $"{each.Position}:{each.Stream.Value.Split('/')[^1]}@{each.Version}"));
    }

    /// <summary>Timers may add events between the two reads, so the filtered one comes last.</summary>
    private static async Task CompareTransactionsAsync(Inspection inspection, string type)
    {
        var streams = inspection.Book.Streams;
        var expected = await streams.ReadTransactionsAsync().Select(Describe).Where(each => each.Length > 0).ToListAsync();
        var found = await streams.ReadTransactionsAsync(filter: new() { Types = [type] }).Select(Describe).ToListAsync();
        inspection.Expect(Subject, $"of transactions with {type}, missing", "", string.Join(", ", expected.Except(found)));

        string Describe(BookTransaction transaction) => string.Join(' ', transaction.Events.Select(each => each.Recorded)
            .Where(each => each.Type == type).Select(each => $"{each.Stream}@{each.Version}").Order(StringComparer.Ordinal));
    }
}
