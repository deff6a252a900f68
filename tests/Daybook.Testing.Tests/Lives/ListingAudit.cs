using Daybook.Projections;

namespace Daybook.Testing.Tests.Lives;

/// <summary>Checks the listings of streams against the <see cref="History"/>, in the whole book and in a tenant's scope. Each step tries
/// a few categories.</summary>
internal static class ListingAudit
{
    public const string Subject = "listing";

    private static readonly string[] s_categories = ["sensor", "order", "customer", "alarm", "shelf", "payment", "product"];

    public static async Task CompareAsync(Inspection inspection, History history, IReadOnlyList<FeedBatch> kept, int step)
    {
        var left = History.EventsIn(kept).Select(each => (each.Stream.Value, each.Version.Value)).ToHashSet();
        foreach (var category in new[] { "account", s_categories[step % s_categories.Length] })
        {
            var listed = await inspection.Book.Streams.StreamsAsync(category).Where(each => History.IsFollowed(each.Stream)).ToListAsync();
            var seen = history.Streams.Keys.Where(stream => stream.StartsWith($"{category}/", StringComparison.Ordinal));
            inspection.Expect(Subject, $"of {category}, missing", "", string.Join(' ', seen.Except(listed.Select(s => s.Stream.Value))));
            inspection.Expect(Subject, $"of {category}, repeated", 0, listed.Count - listed.DistinctBy(each => each.Stream).Count());
            foreach (var each in listed)
                Compare(inspection, each, history.Streams.GetValueOrDefault(each.Stream.Value)?.Last() ?? default, left);

            var scope = Scope.All[1 + step % (Scope.All.Count - 1)];
            var own = await scope.In(inspection.Book).Streams.StreamsAsync(category).ToListAsync();
            inspection.In(scope).Expect(Subject, $"of {category}",
                Describe(listed.Where(each => Scope.Of(each.Stream) == scope)).Replace(scope.Stored(""), "", StringComparison.Ordinal),
                Describe(own));
        }
    }

    /// <summary>A stream whose last event is gone has no time, and may have had events that no inspection saw.</summary>
    private static void Compare(
        Inspection inspection, StreamSummary listed, KeyValuePair<long, SeenEvent> last, HashSet<(string, long)> left)
    {
        if (listed.LastEventAt is null && listed.Version.Value >= last.Key && inspection.HasLostEvents
            && !left.Contains((listed.Stream.Value, last.Key)))
            return;
        inspection.Expect(Subject, $"of {listed.Stream}",
            $"{last.Key} at {last.Value?.Time:O}", $"{listed.Version} at {listed.LastEventAt:O}");
    }

    private static string Describe(IEnumerable<StreamSummary> streams) =>
        string.Join(' ', streams.Select(each => $"{each.Stream}@{each.Version}@{each.LastEventAt:O}").Order(StringComparer.Ordinal));
}
