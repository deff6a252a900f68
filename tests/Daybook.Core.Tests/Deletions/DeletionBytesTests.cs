using System.Text;
using Daybook.Core.Common;
using Daybook.Core.Features;
using Daybook.Core.Log;
using Daybook.Core.Model;
using Daybook.Core.Tests.Tenants;
using Daybook.Memory;

namespace Daybook.Core.Tests.Deletions;

/// <summary>Pins what the deletion of aggregates stores from level 0.6.0 on. Books hold these bytes, so a failure is never fixed here.
/// </summary>
public sealed class DeletionBytesTests
{
    private static readonly CommandId s_id = new(Guid.Parse("019b0000-1234-7000-8000-000000000001"));

    [Fact]
    public void Order_keeps_its_id_and_content()
    {
        var order = new DeletionPlan(["member/ann", "member/bob"], "ada", DateTimeOffset.UnixEpoch).ToOrder();

        Assert.Equal(("aggregates-254026e55ec38a3db30a33342bcea2f0", "aggregate deletion"), (order.Id, order.Kind));
        Assert.Equal("""{"streams":["member/ann","member/bob"],"user":"ada","at":"1970-01-01T00:00:00+00:00"}""", order.Content);
    }

    [Fact]
    public async Task Tombstones_keep_their_record_and_a_later_format_is_refused()
    {
        var (coordinator, known) = (new MemoryCoordinator(), new Tombstones());
        var records = new TombstoneRecords(coordinator);

        await records.EnsureAsync("one", ["member/ann"], default);
        await records.RefreshAsync(known, default);

        var stored = await coordinator.ReadAsync("tombstones/one");
        Assert.Equal("""{"format":1,"streams":["member/ann"]}""", Encoding.UTF8.GetString(stored!.Value.Span));
        Assert.Equal((true, false), (known.Has("member/ann"), known.Has("member/bob")));
        await coordinator.CreateAsync("tombstones/two", """{"format":2}"""u8.ToArray());
        await ClubBook.FailsAsync(ErrorCode.NewerFormat, records.RefreshAsync(known, default));
    }

    [Theory]
    [InlineData("0.6.0", "00")]
    [InlineData("0.7.0", "10" + "FFFFFFFFFFCDAB89")]
    public void Edited_record_keeps_its_id_time_and_versions_and_is_edited_once(string level, string fields) => ClubBook.Run(club =>
    {
        var editor = new DeletedContent(["a/1"], club.Book.Client.Models, local: [], Version.Parse(level)).Editor;
        using var record = new RecordEncoder();
        using var edited = new RecordEncoder();
        using var again = new RecordEncoder();
        var header = new CommandHeader(s_id, DateTime.UnixEpoch.Ticks, new CommandOptions { User = "ann" }, 0x89AB_CD00_0000_0007);
        EventsRecord.Write(record, header, resultVersion: 1, groups: 1);
        var group = EventGroup.Begin(record, "a/1", firstVersion: 1, count: 1, Location.None);
        var body = StoredEvent.Begin(record, "paid");
        record.WriteRaw("""{"card":"4111"}"""u8);
        StoredEvent.End(record, body);
        EventGroup.End(record, group);

        Assert.True(editor.TryEdit(new(RecordKind.Events, record.WrittenSpan), edited));

        Assert.Equal("01" + "00009B01341200708000000000000001" + "0080B5F7F57F9F08" + fields + "0101" + "03612F31" + "010100" + "1F000000"
            + "18" + Convert.ToHexString("daybook.event-deleted.v1"u8) + "02000000" + "7B7D", Convert.ToHexString(edited.WrittenSpan));
        Assert.False(editor.TryEdit(new(RecordKind.Events, edited.WrittenSpan[1..]), again));
        return Task.CompletedTask;
    });
}
