using System.Diagnostics.Metrics;
using Daybook.Core.Log;
using Daybook.Core.Partition;
using Daybook.Core.Tests.Engine;
using Daybook.Servers;

namespace Daybook.Core.Tests.Telemetry;

/// <summary>The counters from which the skew and the crossing share are computed.</summary>
[Collection(nameof(ProcessListeners))]
public sealed class CommandCounterTests
{
    private const string BookName = "counted";

    private static readonly PartitionMap s_map = new(2, PlacementRule.ByKeyPrefix(':'));

    [Fact]
    public async Task Command_counts_once_where_it_is_decided_and_crosses_if_it_locks_elsewhere()
    {
        var (home, away) = (GroupIn(0), GroupIn(1));
        var builder = new DaybookBuilder().UseMemory().AddHandlers(typeof(WalletHandlers)).UsePlacement(s_map.Rule)
            .Configure(options => options.Partitions = s_map.Count);
        builder.Setup.Adjust(seams => seams with { ObservedAs = BookName });
        await using var book = await builder.OpenAsync();
        foreach (var wallet in new[] { $"{home}:a", $"{home}:b", $"{away}:a" })
            await book.SendAsync(new Open(wallet, 1000), CommandId.From("open", wallet));
        await book.SendAsync(new Change($"{home}:a", 1000), CommandId.From("fill", "a"));

        // They contend for one wallet, so a batch has local, crossing and rejected members. Each is sent twice.
        Move[] moves = [new($"{home}:a", $"{home}:b", 1), new($"{home}:a", $"{away}:a", 1), new($"{home}:a", $"{away}:a", 5000)];
        await Task.WhenAll(
            Enumerable.Range(0, 600).Select(i => book.SendAsync(moves[i % 3], CommandId.From("move", $"{i % 300}")).AsTask()));
        await book.SendAsync(new Open($"{away}:b", 1), CommandId.From("open", "last"));

        await Wait.UntilAsync(() => Read("daybook.partition.commands") is [>= 303, >= 2], "the owners published their counts");
        Assert.Equal([303, 2], Read("daybook.partition.commands"));
        Assert.Equal([200, 0], Read("daybook.partition.crossing_commands"));
    }

    [Fact]
    public void Totals_continue_when_a_partition_comes_back()
    {
        OwnerCounts? counts = null;
        var totals = new CommandTotals(() => [new PartitionStatus(new PartitionId(0), null, null, default, null) { Commands = counts }]);

        Assert.Equal(new CommandCounts(10, 4), ReadWith(new(new Epoch(1), new(10, 4))));
        Assert.Equal(new CommandCounts(12, 4), ReadWith(new(new Epoch(1), new(12, 4))));
        Assert.Null(ReadWith(null));
        Assert.Equal(new CommandCounts(32, 9), ReadWith(new(new Epoch(3), new(20, 5))));

        CommandCounts? ReadWith(OwnerCounts? now)
        {
            counts = now;
            return totals.Read() is [var only] ? only.Total : null;
        }
    }

    private static int GroupIn(int partition) =>
        Enumerable.Range(0, 100).First(group => s_map.Of(new StreamId($"wallet/{group}:a")).Value == partition);

    private static long[] Read(string name)
    {
        var values = new long[s_map.Count];
        using var listener = new MeterListener();
        listener.InstrumentPublished = (instrument, _) =>
        {
            if (instrument.Name == name)
                listener.EnableMeasurementEvents(instrument);
        };
        listener.SetMeasurementEventCallback<long>((_, value, tags, _) =>
        {
            if (tags is [{ Key: "daybook.partition", Value: int partition }, { Key: "daybook.book", Value: BookName }])
                values[partition] = value;
        });
        listener.Start();
        listener.RecordObservableInstruments();
        return values;
    }
}
