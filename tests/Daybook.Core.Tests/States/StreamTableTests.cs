using Daybook.Core.Common;
using Daybook.Core.Log;

namespace Daybook.Core.Tests.States;

public sealed class StreamTableTests
{
    private readonly StreamTable _streams = new();

    [Fact]
    public void Streams_that_got_no_event_leave_their_place_to_the_next()
    {
        for (var i = 0; i < 100; i++)
            _streams.Forget(_streams.GetOrAdd($"stream/{i}"));
        Assert.Equal((0, 1), (_streams.Count, _streams.Places));
    }

    [Fact]
    public void Record_without_a_later_event_does_not_become_the_last_of_its_stream()
    {
        var (head, first) = (_streams.GetOrAdd("stream/1"), new Location(new LedgerId(1), 1, 24));
        head.Advance(3, first);
        head.Advance(3, new Location(new LedgerId(1), 2, 24));
        Assert.Equal(first, head.Last);
    }
}
