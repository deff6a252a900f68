using Daybook.Core.Common;
using Daybook.Core.Log;

namespace Daybook.Core.Tests.Records;

public sealed class JournalRecordTests
{
    private readonly List<(RecordKind Kind, byte[] Body)> _records = JournalRecords();

    /// <summary>The fixture holds every kind, so a new kind fails here until its meaning is stated.</summary>
    [Fact]
    public void Each_kind_has_its_meaning()
    {
        string[] expected =
        [
            "Conflict: command outcome",
            "Decision: command outcome accepted Decided",
            "End: Ended",
            "Events: command outcome accepted",
            "Prepared: command Prepared",
            "Rejected: command outcome",
            "Resolved: Aborted",
            "Resolved: Committed",
            "Snapshot: snapshot",
        ];
        Assert.Equal(expected, _records.Select(record => Describe(record.Kind, record.Body)).Distinct().Order(StringComparer.Ordinal));
    }

    [Fact]
    public void Reading_records_allocates_nothing()
    {
        CountEvents(); // loads the types
        var before = GC.GetAllocatedBytesForCurrentThread();
        var events = CountEvents();
        Assert.Equal(before, GC.GetAllocatedBytesForCurrentThread());
        Assert.NotEqual(0, events);
    }

    private int CountEvents()
    {
        var events = 0;
        foreach (var (kind, body) in _records)
        {
            for (var groups = new JournalRecord(kind, body).Groups; groups.Left > 0;)
                events += groups.Next().Count;
        }
        return events;
    }

    private static string Describe(RecordKind kind, byte[] body)
    {
        var record = new JournalRecord(kind, body);
        record.ThrowIfUnknown(default);
        string?[] traits =
        [
            record.Time is null ? null : "command",
            record.HasOutcome ? "outcome" : null,
            record.IsAccepted ? "accepted" : null,
            record.IsSnapshot ? "snapshot" : null,
            record.Step == TransactionStep.None ? null : record.Step.ToString(),
        ];
        return $"{kind}: {string.Join(' ', traits.OfType<string>())}";
    }

    private static List<(RecordKind, byte[])> JournalRecords()
    {
        using var aborted = new RecordEncoder();
        RecordBodies.WriteResolved(aborted, default, committed: false, Location.None);
        List<(RecordKind, byte[])> records = [(RecordKind.Resolved, aborted.WrittenSpan.ToArray())];
        foreach (var (_, bytes) in JournalFixture.Read(FormatOne.FileOfFormatTwo).Entries)
        {
            for (var cursor = new RecordCursor(bytes); cursor.MoveNext() && cursor.Kind < RecordKind.RecoveryCommands;)
                records.Add((cursor.Kind, cursor.Body.ToArray()));
        }
        return records;
    }
}
