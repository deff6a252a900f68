using Daybook.Core.Common;
using Daybook.Core.Log;
using Daybook.Core.Model;

namespace Daybook.Core.Tests.Records;

/// <summary>The records that its fixture was written by: all that format 3 adds, beside an event without any of it.</summary>
internal static class FormatThree
{
    public const string File = "journal-v3.txt";
    public const string ContentType = "application/cbor";
    public static readonly TransactionId Transaction = new(new PartitionId(0), new Epoch(7), 5);
    public static readonly string[] Tags = ["course:physics", "student:ada"];
    public static readonly Dictionary<string, string> Custom = new() { ["user"] = "ada", ["source"] = "web" };
    public static readonly ParticipantEpoch[] Participants = [new(new PartitionId(1), new Epoch(9)),
        new(new PartitionId(300), new Epoch(2))];
    private static readonly CommandHeader s_header =
        new(TwoPartitions.Id(1), new DateTime(2026, 1, 1, 0, 0, 0, DateTimeKind.Utc).Ticks, new CommandOptions { Tenant = "tenant" },
            0x1122334455667788);

    private static readonly CommandHeader s_custom = s_header with { Options = s_header.Options with { Headers = Custom } };

    public static JournalFixture Write()
    {
        using var entry = new EntryBuilder(new LedgerId(1), 0, default, new RecordEncoder());
        entry.Begin(RecordKind.Events);
        EventsRecord.Write(entry.Encoder, s_custom, 2, groups: 1);
        WriteGroup(entry.Encoder);
        entry.Complete();
        entry.Begin(RecordKind.Prepared);
        PreparedRecord.Write(entry.Encoder, Transaction, s_custom with { Participants = Participants }, groups: 1);
        WriteGroup(entry.Encoder);
        entry.Complete();
        entry.Begin(RecordKind.Staged);
        StagedRecord.Write(entry.Encoder, Transaction, s_header with { Participants = Participants }, 2, groups: 1);
        WriteGroup(entry.Encoder);
        entry.Complete();
        entry.Seal(new Epoch(7));
        var fixture = new JournalFixture();
        fixture.Add("journal of partition 0, ledger 1", [entry.Bytes.ToArray()]);
        return fixture;
    }

    private static void WriteGroup(RecordEncoder encoder)
    {
        var group = EventGroup.Begin(encoder, "raw/1", 1, 2, Location.None);
        WriteEvent(encoder, "plain");
        EventAttributes.Write(encoder, ContentType, Tags);
        WriteEvent(encoder, "tagged");
        EventGroup.End(encoder, group);
    }

    private static void WriteEvent(RecordEncoder encoder, string type)
    {
        var body = StoredEvent.Begin(encoder, type);
        encoder.WriteRaw([1, 2]);
        StoredEvent.End(encoder, body);
    }
}
