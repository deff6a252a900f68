using Daybook.Core.Log;

namespace Daybook.Core.Features;

/// <summary>
/// Orders commands so that each follows its cause, and the commands that wrote earlier versions of its streams. Times decide only where
/// that leaves a choice, because the clocks of owners differ.
/// </summary>
internal static class CausalOrder
{
    public static IEnumerable<(LoggedCommand Command, LoggedCommand? Cause, int Depth)> Of(IEnumerable<LoggedCommand> unordered)
    {
        var commands = unordered.OrderBy(command => command.Time).ThenBy(command => command.Position.Partition.Value)
            .ThenBy(command => command.Position.Offset.Value).ToList();
        var byId = commands.Index().ToLookup(each => each.Item.Id.ToString(), each => (int?)each.Index, StringComparer.OrdinalIgnoreCase);
        var causes = commands.Select((command, i) => byId[command.Header.Options.CausationId ?? ""].FirstOrDefault(cause => cause != i))
            .ToList();
        var edges = causes.Index().Where(each => each.Item is not null).Select(each => (From: each.Item!.Value, To: each.Index));
        var depths = new int[commands.Count];
        foreach (var i in Sort(commands.Count, [.. edges, .. VersionEdges(commands)]))
        {
            depths[i] = causes[i] is { } cause ? depths[cause] + 1 : 0;
            yield return (commands[i], causes[i] is { } index ? commands[index] : null, depths[i]);
        }
    }

    private static IEnumerable<(int From, int To)> VersionEdges(List<LoggedCommand> commands) => commands.Index()
        .SelectMany(each => each.Item.Events.Select(written => (written.Stream, written.Version, each.Index)))
        .GroupBy(written => written.Stream)
        .Select(stream => stream.OrderBy(written => written.Version).Select(written => written.Index).Distinct().ToList())
        .SelectMany(writers => writers.Zip(writers.Skip(1)));

    /// <summary>A topological order that prefers low numbers. Clients choose causation ids, so there may be cycles, which are broken at
    /// their lowest number.</summary>
    private static IEnumerable<int> Sort(int count, List<(int From, int To)> edges)
    {
        var (after, waiting, isDone) = (edges.ToLookup(edge => edge.From, edge => edge.To), new int[count], new bool[count]);
        foreach (var (_, to) in edges)
            waiting[to]++;
        var ready = new SortedSet<int>(Enumerable.Range(0, count).Where(i => waiting[i] == 0));
        for (var done = 0; done < count; done++)
        {
            var next = ready.Count > 0 ? ready.Min : Array.IndexOf(isDone, false);
            ready.Remove(next);
            isDone[next] = true;
            yield return next;
            foreach (var later in after[next])
            {
                if (--waiting[later] == 0 && !isDone[later])
                    ready.Add(later);
            }
        }
    }
}
