using Daybook.Core.Log;

namespace Daybook.Core.Tests.Records;

public sealed class FormatFourTests
{
    private readonly byte[] _entry = JournalFixture.Read(FormatFour.File).Entries[0].Bytes;

    [Fact]
    public void Outcome_is_read_with_its_result_and_all_other_headers_beside_it()
    {
        var record = new RecordCursor(_entry);
        while (record.MoveNext())
        {
            var accepted = Assert.IsType<Outcome.Accepted>(record.Read().Outcome(default));
            var result = Assert.IsType<EventData>(accepted.Result);
            Assert.Equal((FormatFour.Result.Type, FormatFour.Header.Fingerprint), (result.Type, record.Read().Command.Fingerprint));
            Assert.Equal(FormatFour.Result.Data.ToArray(), result.Data.ToArray());
        }
        Assert.Equal(RecordKind.Decision, record.Kind);
        var command = record.Read().Command;
        Assert.Equal("ada", command.Metadata().Headers!["user"]);
    }

    [Fact]
    public void Unknown_attribute_of_a_command_is_damage_and_is_named()
    {
        var damaged = Assert.Throws<DaybookException>(() => CommandAttributes.Result([9]));
        Assert.Equal(ErrorCode.Corrupted, damaged.Code);
        Assert.Contains("unknown kind 9", damaged.Message, StringComparison.Ordinal);
    }
}
