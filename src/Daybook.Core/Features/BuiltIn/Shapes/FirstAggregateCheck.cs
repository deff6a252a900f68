using Daybook.Core.Model;

namespace Daybook.Core.Features;

/// <summary>
/// Refuses a release in which a command has another first aggregate. With several owners, a retry would look for its id in another
/// partition, and two releases would each leave the command to the other's owner. It writes nothing.
/// </summary>
/// <param name="model">The release.</param>
/// <param name="result">Gets the additions and refusals.</param>
internal sealed class FirstAggregateCheck(ModelShapes model, KeyCheck result)
{
    /// <param name="recorded">The book's keys, oldest first.</param>
    public void Run(IReadOnlyList<RecordedShape> recorded)
    {
        var byName = recorded.Where(each => each.Kind == StoredKind.Aggregates).ToLookup(each => each.Name);
        var categories = model.Keys.Where(each => each.Kind == StoredKind.Keys).Select(each => each.Name).ToHashSet();
        foreach (var command in model.Commands)
            Check(command, [.. byName[command.Name]], categories);
    }

    private void Check(NamedAggregates command, List<RecordedShape> history, HashSet<string> categories)
    {
        var own = command.ToRecord();
        if (history.Exists(each => each.Id == own.Id))
            return;
        var other = history.Skip(history.FindLastIndex(each => each.Supersedes is not null)).Select(KeyShape.Parse)
            .LastOrDefault(earlier => command.HasOtherFirstThan(earlier, categories));
        if (other is null)
            result.Additions.Add(own);
        else if (model.Known.IsAccepted(own.Name, own.Id))
            result.Additions.Add(own with { Supersedes = Supersession.Accepted });
        else
            result.Refusals.Add((own.Name, Explain(command, other[0], own.Id)));
    }

    private static string Explain(NamedAggregates command, KeyUse former, string id) =>
        $"The first aggregate of the command '{command.Command}' was {former.Form} by '{former.Site}', and is now " +
        $"{command.InOrder[0].Form} by '{command.InOrder[0].Site}'. With several owners, a retry of an earlier command could take effect " +
        "twice, and commands would fail while both releases run. Keep that state as the handler's first. If this is intended, call " +
        $"AcceptShape(\"{command.Name}\", \"{id}\") on the builder.";
}
