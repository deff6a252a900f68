using Daybook.Core.Common;
using Daybook.Core.Log;

namespace Daybook.Core.Tests.Records;

/// <summary>The records that its fixture was written by: commands whose handlers returned a result, beside headers of every kind.</summary>
internal static class FormatFour
{
    public const string File = "journal-v4.txt";
    public static readonly EventData Result = new("Shop.Ticket", "{\"number\":7}"u8.ToArray());

    public static readonly CommandHeader Header = new(
        FormatOne.Id(1), new DateTime(2026, 1, 1, 0, 0, 0, DateTimeKind.Utc).Ticks,
        new CommandOptions { Tenant = "tenant", Headers = new Dictionary<string, string> { ["user"] = "ada" } }, 0x1122334455667788)
    {
        Result = Result,
    };

    public static JournalFixture Write()
    {
        using var entry = new EntryBuilder(new LedgerId(1), 0, default, new RecordEncoder());
        entry.Begin(RecordKind.Events);
        EventsRecord.Write(entry.Encoder, Header, 2, groups: 0);
        entry.Complete();
        entry.Begin(RecordKind.Decision);
        RecordBodies.BeginDecision(entry.Encoder, FormatThree.Transaction, [new PartitionId(1)]);
        EventsRecord.Write(entry.Encoder, FormatThree.WithParticipants(Header), 2, groups: 0);
        entry.Complete();
        entry.Seal(new Epoch(7));
        var fixture = new JournalFixture();
        fixture.Add("journal of partition 0, ledger 1", [entry.Bytes.ToArray()]);
        return fixture;
    }
}
