using Daybook.Core.Common;
using Daybook.Core.Log;
using Daybook.Core.Model;

namespace Daybook.Core.Tests.Records;

/// <summary>Reads every part of a record that its readers give, the parts that no owner uses yet included.</summary>
internal static class RecordParts
{
    public static void ReadAll(JournalEntry entry)
    {
        for (var cursor = entry.Records; cursor.MoveNext();)
        {
            var record = cursor.Read();
            if (record.Time is null)
                continue;
            record.Command.Metadata();
            record.Command.Result();
            Attributes(entry, cursor, record.Groups);
        }
    }

    /// <summary>The content type and the tags of each event in the groups of a record.</summary>
    public static List<(string? ContentType, List<string> Tags)> Attributes(JournalEntry entry, RecordCursor record, EventGroups groups)
    {
        var attributes = new List<(string?, List<string>)>();
        while (groups.Left > 0)
        {
            var group = groups.Next();
            var decoder = new RecordDecoder(entry.Data.Span.Slice(record.BodyStart + group.EventsStart, group.Events.Length));
            for (var i = 0; i < group.Count; i++)
            {
                var stored = StoredEvent.Read(ref decoder);
                attributes.Add((stored.Attributes.ContentType(), stored.Attributes.Tags()));
            }
        }
        return attributes;
    }
}
