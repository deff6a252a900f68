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
    private static readonly CommandHeader s_header =
        new(FormatOne.Id(1), new DateTime(2026, 1, 1, 0, 0, 0, DateTimeKind.Utc).Ticks, new CommandOptions { Tenant = "tenant" },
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
        RecordBodies.WritePrepared(entry.Encoder, Transaction, WithParticipants(s_custom), groups: 1);
        WriteGroup(entry.Encoder);
        entry.Complete();
        entry.Begin(RecordKind.Staged);
        entry.Encoder.WriteTransaction(Transaction);
        EventsRecord.Write(entry.Encoder, WithParticipants(s_header), 2, groups: 1);
        WriteGroup(entry.Encoder);
        entry.Complete();
        entry.Seal(new Epoch(7));
        var fixture = new JournalFixture();
        fixture.Add("journal of partition 0, ledger 1", [entry.Bytes.ToArray()]);
        return fixture;
    }

    /// <summary>A header with the reserved block of participants and their epochs, which the engine only skips.</summary>
    public static RecordedCommand WithParticipants(CommandHeader header)
    {
        const int FieldsAt = 24;
        using var encoder = new RecordEncoder();
        (header with { Result = null }).Write(encoder);
        var block = encoder.BeginLength();
        foreach (var number in new[] { 1, 9, 300, 2 })
            encoder.WriteVarint(number);
        encoder.EndLength(block);
        if (header.Result is EventData result)
            CommandAttributes.Write(encoder, result);
        var bytes = encoder.WrittenSpan.ToArray();
        bytes[FieldsAt] |= (byte)(header.Result is null ? HeaderFields.Participants : HeaderFields.Participants | HeaderFields.Attributes);
        var decoder = new RecordDecoder(bytes);
        return RecordedCommand.Read(ref decoder);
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
