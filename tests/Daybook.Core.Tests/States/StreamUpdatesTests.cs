using System.Text;
using Daybook.Core.Common;
using Daybook.Core.Log;

namespace Daybook.Core.Tests.States;

public sealed class StreamUpdatesTests
{
    [Fact]
    public void Each_stream_ends_at_its_highest_version_in_whatever_order_records_come()
    {
        var random = new Random(1);
        var (streams, expected) = (new StreamTable(), new Dictionary<string, (long Version, Location At)>());
        var updates = new StreamUpdates(streams);
        for (uint i = 0; i < 5_000; i++)
        {
            var name = $"wallet-{random.Next(700)}".PadRight(random.Next(2) * StreamId.MaxLength, 'é');
            var (version, at) = (random.NextInt64(1, 1_000_000), new Location(new LedgerId(1), i, 0));
            updates.Add(Encoding.UTF8.GetBytes(name), version, at);
            if (version > expected.GetValueOrDefault(name).Version)
                expected[name] = (version, at);
            if (random.Next(500) == 0)
                updates.Apply();
        }
        updates.Apply();

        Assert.Equal(expected.Count, streams.Count);
        Assert.All(expected, stream =>
        {
            var head = streams.Find(stream.Key);
            Assert.Equal(stream.Value, (head!.Version, head.Last));
        });
    }
}
