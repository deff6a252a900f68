using Daybook.Core.Common;
using Daybook.Core.Model;
using Daybook.Projections;

namespace Daybook.Core.Log;

/// <summary>
/// A tagged event is stored in the stream of each tag. Readers of all events get it once, in its own stream. Readers of a category get it
/// once too: in the first of its streams that has the category, so that it arrives in order with the other events of that stream.
/// </summary>
internal static class TagCopies
{
    /// <summary>Whether no earlier tag of an event has the category of the stream that it was read from.</summary>
    public static bool IsFirstOfCategory(RecordedEvent recorded)
    {
        if (!recorded.IsCopy)
            return true;
        var stream = recorded.Stream.Value;
        var prefix = CategoryPrefix(stream);
        return recorded.Tags!.FirstOrDefault(tag => tag.StartsWith(prefix, StringComparison.Ordinal)) == stream;
    }

    /// <summary>The other streams whose copies of a group's events some reader skips, because it gets them in this stream.</summary>
    /// <returns>Null if there are none.</returns>
    public static List<string>? RepresentedBy(ReadOnlySpan<char> stream, EventGroup group)
    {
        List<string>? others = null;
        var events = new RecordDecoder(group.Events);
        for (var i = 0; i < group.Count; i++)
        {
            var attributes = StoredEvent.Read(ref events).Attributes;
            if (!attributes.IsEmpty && RepresentedBy(stream.ToString(), attributes.Tags()) is [_, ..] represented)
                (others ??= []).AddRange(represented);
        }
        return others;
    }

    /// <summary>The same for one event with some tags.</summary>
    public static List<string> RepresentedBy(string stream, List<string> tags)
    {
        var prefix = tags is [var own, ..] && own == stream ? "" : CategoryPrefix(stream);
        var seen = tags.FindAll(tag => tag.StartsWith(prefix, StringComparison.Ordinal));
        return seen is [var first, .. var later] && first == stream ? later : [];
    }

    /// <summary>Makes a batch of events and copies, which are in the order of the journal.</summary>
    public static FeedBatch Batch(JournalOffset first, JournalOffset next, List<RecordedEvent> all) => all.Exists(static e => e.IsCopy)
        ? new FeedBatch(first, next, all.FindAll(static e => !e.IsCopy)) { WithCopies = all }
        : new FeedBatch(first, next, all);

    private static string CategoryPrefix(string stream) => stream[..(stream.IndexOf('/', StringComparison.Ordinal) + 1)];
}
