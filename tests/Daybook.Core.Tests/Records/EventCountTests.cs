using Daybook.Core.Common;
using Daybook.Core.Log;

namespace Daybook.Core.Tests.Records;

public sealed class EventCountTests
{
    [Fact]
    public void Count_of_events_keeps_its_bytes_reaches_a_participant_and_is_hidden_from_readers()
    {
        var (sent, stored) = (new RecordEncoder(256), new RecordEncoder(256));
        new CommandHeader(default, TimeTicks: 0, CommandOptions.None, Fingerprint: 0).WithEventCount(12).Write(sent);
        var decoder = new RecordDecoder(sent.WrittenSpan);

        CommandHeader.Read(ref decoder).Write(stored);

        Assert.Equal([.. new byte[24], 32, 18, 0, 0, 0, 14, .. "daybook.events"u8, 2, .. "12"u8], stored.WrittenSpan.ToArray());
        decoder = new RecordDecoder(stored.WrittenSpan);
        var metadata = RecordedCommand.Read(ref decoder).Metadata(isBranch: true);
        Assert.Equal((12, null), (metadata.Size.Events, metadata.Headers));
    }
}
