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
        var prefix = stream[..(stream.IndexOf('/', StringComparison.Ordinal) + 1)];
        return recorded.Tags!.FirstOrDefault(tag => tag.StartsWith(prefix, StringComparison.Ordinal)) == stream;
    }

    /// <summary>Makes a batch of events and copies, which are in the order of the journal.</summary>
    public static FeedBatch Batch(JournalOffset first, JournalOffset next, List<RecordedEvent> all) => all.Exists(static e => e.IsCopy)
        ? new FeedBatch(first, next, all.FindAll(static e => !e.IsCopy)) { WithCopies = all }
        : new FeedBatch(first, next, all);
}
