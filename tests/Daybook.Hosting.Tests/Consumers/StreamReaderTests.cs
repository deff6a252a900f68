namespace Daybook.Hosting.Tests.Consumers;

[Integration]
public sealed class StreamReaderTests
{
    [Theory, InlineData(ReadDirection.Forwards), InlineData(ReadDirection.Backwards)]
    public async Task Reader_of_one_stream_gets_no_old_value_after_its_redaction(ReadDirection direction)
    {
        await using var bed = await ConsumerBed.StartAsync("reader");
        foreach (var text in (string[])["first", "4111111111111111", "last"])
            await bed.WriteAsync(text);
        var (stream, got) = (new StreamId("note/a"), new List<RecordedEvent>());

        await foreach (var recorded in bed.Book.Streams.ReadAsync(stream, direction: direction))
        {
            got.Add(recorded);
            if (got.Count == 1)
                await bed.Book.Admin.RedactAsync(new RedactionRequest(stream, [2], [new("text")], "a mistake"));
        }

        Assert.Equal([1, 2, 3], got.Select(each => each.Version.Value).Order());
        Assert.Equal(-1, got[1].Data.Span.IndexOf("4111"u8));
    }
}
