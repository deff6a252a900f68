using System.Text;
using Daybook.Servers.Leaks;
using Xunit.Abstractions;
using static Daybook.Orleans.Tests.Partitions.MemoryCluster;

namespace Daybook.Orleans.Tests.Replicas;

public sealed class ReplicaRedactionTests(ITestOutputHelper output) : ClusterTest(output)
{
    private const string Card = "4111111111111111";

    [Theory, InlineData(false), InlineData(true)]
    public async Task Any_replica_redacts_events_of_any_owner(bool spreads)
    {
        await using var replicas = new MemoryReplicas();
        var first = await replicas.AddAsync(spreads);
        var second = await replicas.AddAsync(spreads);
        await Wait.UntilAsync(() => OwnedBy(first) + OwnedBy(second) == Map.Count && (!spreads || OwnedBy(second) * OwnedBy(first) > 0),
            "the partitions have their owners");
        var streams = Enumerable.Range(0, 100).Select(number => new StreamId($"note/{number}")).DistinctBy(Map.Of).ToList();
        EventData[] note = [new("note", Encoding.UTF8.GetBytes($$"""{"card":"{{Card}}"}"""))];
        foreach (var stream in streams)
            await BookOf(first).Streams.AppendAsync(stream, ExpectedVersion.Any, note, CommandId.From("note", stream.Value));

        await Task.WhenAll(streams.Select(stream => BookOf(second).Admin.RedactAsync(new(stream, [1], [new("card")], "PCI")).AsTask()));

        Assert.Empty((await new LeakSearch(Card).InLedgersAsync(replicas.Ledgers)).Places);
        var redacted = """{"card":"[redacted]"}"""u8.ToArray();
        foreach (var stream in streams)
            Assert.Equal(redacted, (await BookOf(first).Streams.ReadAsync(stream).SingleAsync()).Data.ToArray());
    }
}
