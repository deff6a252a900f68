using System.Text.Json;

namespace Daybook.Core.Model;

/// <summary>The aggregates that a command names. The partition of the first decides the command, and stores its id.</summary>
/// <param name="Command">The name of the command.</param>
/// <param name="InOrder">For each of the handler's states, the command's property as the site, and the category as a constant.</param>
internal sealed record NamedAggregates(string Command, KeyUse[] InOrder)
{
    /// <summary>The name for <c>AcceptShape</c> and in the book's records.</summary>
    public string Name => $"{Command} (aggregates)";

    public RecordedShape ToRecord()
    {
        var text = JsonSerializer.Serialize(InOrder, KeyFormJson.Default.KeyUseArray);
        return new(StoredKind.Aggregates, Name, TypeShape.IdOf(text), text);
    }

    /// <summary>Whether an earlier release had another aggregate first. A renamed property or category is still the same one.</summary>
    /// <param name="earlier">The aggregates that the command named in that release.</param>
    /// <param name="categories">The categories of this release.</param>
    public bool HasOtherFirstThan(KeyUse[] earlier, IReadOnlySet<string> categories)
    {
        if (earlier is not [var former, ..] || former == InOrder[0])
            return false;
        var hasMoved = InOrder.Contains(former) || earlier.Contains(InOrder[0]);
        return hasMoved || (former.Form != InOrder[0].Form && categories.Contains(former.Form.Name ?? ""));
    }
}
