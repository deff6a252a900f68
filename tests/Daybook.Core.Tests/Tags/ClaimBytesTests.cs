using Daybook.Core.Common;
using Daybook.Core.Features;
using Daybook.Core.Log;
using Daybook.Core.Model;

namespace Daybook.Core.Tests.Tags;

/// <summary>Pins what the erasure of plain claims stores from level 0.7.0 on. Books hold these bytes, so a failure is never fixed here.
/// </summary>
public sealed class ClaimBytesTests
{
    private const string Header = "00009B01341200708000000000000001" + "0080B5F7F57F9F08" + "00";

    private static readonly CommandHeader s_header =
        new(new(Guid.Parse("019b0000-1234-7000-8000-000000000001")), DateTime.UnixEpoch.Ticks, CommandOptions.None, Fingerprint: 0);

    private static readonly ClaimEditor s_editor = new(stream => stream == "a.b/ann");

    [Fact]
    public void Order_keeps_its_id_and_content()
    {
        var order = ClaimRemoval.OrderOf(["member.email"]);

        Assert.Equal(("plain-claims", "plain claims", """["member.email"]"""), (order.Id, order.Kind, order.Content));
    }

    [Fact]
    public void Follower_that_loses_a_claim_notes_which_link_of_its_commit_is_its_own()
    {
        using var record = new RecordEncoder();
        using var edited = new RecordEncoder();
        using var again = new RecordEncoder();
        RecordBodies.WritePrepared(record, new TransactionId(new(1), new(2), 3), s_header, groups: 2);
        foreach (var stream in (string[])["a.b/ann", "a/1"])
        {
            var group = EventGroup.BeginFollower(record, stream, firstVersion: 2, count: 1);
            StoredEvent.End(record, StoredEvent.Begin(record, "e"));
            EventGroup.End(record, group);
        }
        EventRanks.Write(record, [5, 4]);

        Assert.True(s_editor.TryEdit(new(RecordKind.Prepared, record.WrittenSpan), edited));

        Assert.Equal("04" + "010203" + Header + "01" + "03612F31" + "0201" + "010001" + "06000000" + "016500000000" + "04",
            Convert.ToHexString(edited.WrittenSpan));
        var body = edited.WrittenSpan[1..].ToArray();
        Location[] links = [new(new(7), 1, 32), new(new(7), 2, 32)];
        Assert.Equal(links[1], Assert.Single(RecordReader.Slices(body, new(RecordKind.Prepared, body), links, default)).Before.At);
        Assert.False(s_editor.TryEdit(new(RecordKind.Prepared, body), again));
    }

    [Theory]
    [InlineData("Another 'member' has the Email 'ann@example.org'.", "Another 'member' has this Email.")]
    [InlineData("Another 'member' has this Email.", null)]
    public void Rejection_of_an_earlier_release_loses_the_value(string detail, string? expected)
    {
        using var record = new RecordEncoder();
        using var edited = new RecordEncoder();
        RecordBodies.WriteRejected(record, s_header, "taken", detail);

        var outcome = s_editor.TryEdit(new(RecordKind.Rejected, record.WrittenSpan), edited)
            ? (Outcome.Rejected)new JournalRecord(RecordKind.Rejected, edited.WrittenSpan[1..]).Outcome(default)
            : null;

        Assert.Equal(expected, outcome?.Detail);
    }
}
