using Daybook.Benchmarks.Measuring;
using Daybook.Core.Partition;
using Daybook.Postgres;
using Daybook.Servers;
using Daybook.Servers.Debian;
using Daybook.Servers.Postgres;

namespace Daybook.Benchmarks.Tests.Costs;

/// <summary>Pins what the commit path costs, in counts that a slow machine does not change. To raise a number, give the reason in the
/// commit.</summary>
[Integration, Collection(nameof(PinnedCostTests))]
public sealed class PinnedCostTests
{
    /// <summary>The garbage collector trims pools of buffers at moments that differ from run to run.</summary>
    private const double BytesTolerance = 0.01;

    private static readonly Dictionary<string, Cost> s_pinned = new()
    {
        ["command"] = new(Bytes: 871, Turns: 21, Messages: 0, Entries: 16),
        ["indexed-command"] = new(Bytes: 1419, Turns: 21, Messages: 0, Entries: 22),
        ["transfer"] = new(Bytes: 1947, Turns: 164, Messages: 3054, Entries: 136),
        ["new-order"] = new(Bytes: 27054, Turns: 7493, Messages: 8571, Entries: 2597),
        ["waiting-http-transfer"] = new(Bytes: 16166, Turns: 1854, Messages: 4573, Entries: 1238),
    };

    public static TheoryData<string> Workloads => [.. s_pinned.Keys];

    [Theory, MemberData(nameof(Workloads))]
    public void Operation_under_load_has_its_pinned_cost(string workload)
    {
        var cost = new CostMeter().Measure(workload);

        Assert.True(Matches(s_pinned[workload], cost),
            $"'{workload}' has the {cost}, but is pinned at {s_pinned[workload]}. Pin a lower cost. For a higher one, find its cause " +
            "and remove it, or pin it with the reason in the commit. Bytes are those of the Release configuration.");
    }

    [Fact]
    public void One_more_object_for_each_message_is_found()
    {
        var meter = new CostMeter
        {
            Configure = book => book.Setup.Adjust(seams => seams with { Transport = inner => new Allocating(seams.Transport(inner)) }),
        };

        var seeded = meter.Measure("transfer");

        Assert.Equal(s_pinned["transfer"] with { Bytes = seeded.Bytes }, seeded);
        Assert.False(Matches(s_pinned["transfer"], seeded));
    }

    /// <summary>A batch counts as one. Background work adds to them, so it repeats until three in a row are undisturbed.</summary>
    [SkippableTheory(typeof(MissingToolException))]
    [InlineData("command", 1), InlineData("transfer", 1), InlineData("new-order", 1), InlineData("waiting-http-transfer", 2)]
    public async Task Lone_operation_on_PostgreSQL_has_its_pinned_statements(string workload, int statements)
    {
        await using var server = await PostgresServer.StartAsync(new PostgresServerOptions { Fsync = true });
        await using var running = Workload.Named(workload);
        await running.StartAsync(book => book.UsePostgres(server.ConnectionString), TimeProvider.System);
        var number = 0;
        var inARow = 0;

        await Wait.UntilAsync(
            async () =>
            {
                var traffic = await SqlTraffic.DuringAsync(() => running.RunAsync(number++).AsTask());
                inARow = traffic.Statements == statements ? inARow + 1 : 0;
                return inARow == 3;
            },
            $"a lone '{workload}' takes {statements} statements");
    }

    private static bool Matches(Cost pinned, Cost measured) =>
        pinned == measured with { Bytes = pinned.Bytes } && Math.Abs(measured.Bytes - pinned.Bytes) <= pinned.Bytes * BytesTolerance;

    private sealed class Allocating(ITransport transport) : ITransport
    {
        public object? Last { get; private set; }

        public void Send(TransactionMessage message, Action<TransactionMessage> deliver)
        {
            Last = new();
            transport.Send(message, deliver);
        }

        public bool TrySendAway(TransactionMessage message) => transport.TrySendAway(message);
    }
}

/// <summary>Other tests would empty the process's buffer pools, and send statements.</summary>
[CollectionDefinition(nameof(PinnedCostTests), DisableParallelization = true)]
public sealed class AloneWithPools;
