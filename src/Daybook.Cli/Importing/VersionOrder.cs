namespace Daybook.Cli.Importing;

/// <summary>
/// Puts each stream into the order of its versions. In Marten's Rich mode an append draws its numbers before it reads the version, so a
/// higher version can have a lower number. Such an event waits for the earlier version with the highest number, and all others keep their
/// places. The place of an event depends only on earlier versions, so later appends do not change it.
/// </summary>
internal static class VersionOrder
{
    /// <param name="events">The events in the order of their numbers.</param>
    /// <param name="waitsFor">For each event that must wait, the number of the event that it waits for.</param>
    /// <remarks>If that event is not among <paramref name="events"/>, both are left to the next run.</remarks>
    public static async IAsyncEnumerable<MartenEvent> RestoreAsync(
        IAsyncEnumerable<MartenEvent> events, IReadOnlyDictionary<(string? Tenant, long Sequence), long> waitsFor)
    {
        var waiting = new Dictionary<(string? Tenant, long Sequence), List<MartenEvent>>();
        await foreach (var e in events.ConfigureAwait(false))
        {
            var tenant = e.Identity.Tenant;
            if (waitsFor.TryGetValue((e.Stream.Tenant, e.Sequence), out var awaited))
            {
                waiting.TryAdd((tenant, awaited), []);
                waiting[(tenant, awaited)].Add(e);
                continue;
            }
            yield return e;
            if (!waiting.Remove((tenant, e.Sequence), out var followers))
                continue;
            foreach (var follower in followers.OrderBy(follower => follower.Version))
                yield return follower;
        }
    }
}
