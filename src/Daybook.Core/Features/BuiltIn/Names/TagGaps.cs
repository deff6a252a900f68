using System.Globalization;
using Daybook.Core.Model;

namespace Daybook.Core.Features;

/// <summary>Records when a release has dropped a tag, so that the events since then are checked if the tag returns.</summary>
internal sealed class TagGaps(NameCheck check)
{
    private readonly Dictionary<string, List<string>> _entries = [];

    /// <summary>Whether the book knows all states and events of the release.</summary>
    private bool HasNothingNew => check.Model.Shapes.Types.Where(type => type.Kind is StoredKind.State or StoredKind.Event)
        .All(type => check.EarlierShapes.Any(shape => shape.Name == type.Name && shape.Id == type.Id
            && shape.Fingerprint == type.Fingerprint));

    /// <summary>Notes that an earlier release had the event without a tag, so that a rollback may drop it.</summary>
    public void NoteAdded(string tag) => check.Declare(AddedId(tag));

    /// <summary>Notes the tags that an event has in this release.</summary>
    /// <returns>The gaps of those that have returned.</returns>
    public List<TagGap> Compare(string @event, IReadOnlyCollection<string> tags)
    {
        var recorded = check.Recorded.NamesIn(GroupOf(@event));
        var gaps = recorded.Select(TagGap.Parse).OfType<TagGap>().ToLookup(gap => tags.Contains(gap.Tag));
        var dropped = recorded.Where(entry => TagGap.Parse(entry) is null && !tags.Contains(entry))
            .Select(tag => new TagGap(tag, check.Now, IsOfRollback: check.WasAdmitted(AddedId(tag)) && HasNothingNew));
        _entries[@event] = [.. tags, .. gaps[false].Concat(dropped).Select(gap => gap.Entry)];
        check.Replace(GroupOf(@event), _entries[@event]);
        return [.. gaps[true]];
    }

    /// <summary>Has the next start check a gap again.</summary>
    public void Keep(string @event, TagGap gap)
    {
        _entries[@event].Remove(gap.Tag);
        _entries[@event].Add(gap.Entry);
        check.Replace(GroupOf(@event), _entries[@event]);
    }

    private static string GroupOf(string @event) => $"tags/{@event}";

    private static string AddedId(string tag) => DeclaredNames.IdOf("added", tag);
}

/// <summary>A time in which events were written without a tag.</summary>
/// <param name="Tag">The id of the tag.</param>
/// <param name="Since">When the first release without it started.</param>
/// <param name="IsOfRollback">Whether that was a rollback. Otherwise the release that restores the tag is one.</param>
internal sealed record TagGap(string Tag, DateTimeOffset Since, bool IsOfRollback)
{
    private const string Rollback = "rollback";

    /// <summary>What the record has in place of the tag's id.</summary>
    public string Entry => string.Create(CultureInfo.InvariantCulture, $"{Tag} {Since.UtcTicks} {(IsOfRollback ? Rollback : "removed")}");

    /// <summary>The id for <c>AcceptShape</c>. The acceptance of the tag itself does not cover a gap.</summary>
    public string Id => DeclaredNames.IdOf(Entry);

    /// <returns>Null for the entry of a tag without a gap.</returns>
    public static TagGap? Parse(string entry) => entry.Split(' ') is [var tag, var time, var cause]
        && long.TryParse(time, NumberStyles.None, CultureInfo.InvariantCulture, out var ticks) && ticks <= DateTimeOffset.MaxValue.UtcTicks
        ? new(tag, new(ticks, TimeSpan.Zero), cause == Rollback)
        : null;
}
