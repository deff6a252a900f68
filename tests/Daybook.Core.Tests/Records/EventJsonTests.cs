using System.Text;
using System.Text.Json;
using Daybook.Core.Operations;

namespace Daybook.Core.Tests.Records;

/// <summary>The JSON of an event, which programs read from the tool and from nodes.</summary>
public sealed class EventJsonTests
{
    private const string Head = """{"stream":"a/1","version":2,"type":"T","partition":0,"offset":4,""";
    private const string Command = "\"commandId\":\"00000000-0000-0000-0000-000000000007\",\"time\":\"1970-01-01T00:00:00+00:00\",";

    [Theory]
    [InlineData("""{"n":1.10,"s":"é<"}""", """ "data":{"n":1.10,"s":"é<"}""")]
    [InlineData("""{ "n": 1.10, "s": "é<" }""", """ "data":{"n":1.10,"s":"é<"},"raw":"eyAibiI6IDEuMTAsICJzIjogIsOpPCIgfQ==" """)]
    [InlineData("null", """ "data":null""")]
    [InlineData("1 2", """ "base64":"MSAy" """)]
    [InlineData("", """ "base64":"" """)]
    public void Body_is_data_or_base64_and_absent_members_are_left_out(string body, string member) =>
        AssertWritten($"{Head}{Command}{member.Trim()}}}", EventOf(body));

    [Fact]
    public void Members_keep_their_names_and_order()
    {
        var plain = EventOf("1");
        var metadata = plain.Metadata with
        {
            CausationId = "a", CorrelationId = "b", Tenant = "c", TraceParent = "d",
            Headers = new Dictionary<string, string> { ["Key"] = "é" },
        };
        AssertWritten(
            Head + "\"contentType\":\"x/y\",\"tags\":[\"a/1\",\"b/1\"]," + Command
            + "\"causationId\":\"a\",\"correlationId\":\"b\",\"tenant\":\"c\",\"traceParent\":\"d\","
            + "\"headers\":{\"Key\":\"é\"},\"data\":1}",
            plain with { ContentType = "x/y", Tags = ["a/1", "b/1"], Metadata = metadata });
    }

    /// <summary>As a line, in a node's page, and as a line again once the tool has read that page.</summary>
    private static void AssertWritten(string expected, RecordedEvent recorded)
    {
        Assert.Equal(expected, EventJson.Of(recorded).ToLine());
        var page = JsonSerializer.SerializeToUtf8Bytes(new RecordPage([EventJson.Of(recorded)], 5), RecordPageJson.Relaxed.RecordPage);
        Assert.Equal($$"""{"next":5,"events":[{{expected}}]}""", Encoding.UTF8.GetString(page));
        Assert.Equal(expected, EventJson.Of(Assert.Single(RecordPage.OfStream.Read(page).Events).ToEvent()).ToLine());
    }

    private static RecordedEvent EventOf(string body) => new(
        new StreamId("a/1"), new StreamVersion(2), new Position(new PartitionId(0), new JournalOffset(4)), "T",
        Encoding.UTF8.GetBytes(body),
        new EventMetadata { CommandId = new CommandId(new Guid("00000000-0000-0000-0000-000000000007")), Time = DateTimeOffset.UnixEpoch });
}
