using Daybook.Core.Log;
using Daybook.Core.Operations;
using Daybook.Orleans.Silo;
using Xunit.Abstractions;

namespace Daybook.Orleans.Tests.Partitions;

/// <summary>Silos that stop complete their transactions, because there may be no next owner.</summary>
public sealed class StoppedClusterTests(ITestOutputHelper output) : ClusterTest(output)
{
    [Fact]
    public async Task Silos_that_stop_under_load_leave_whole_transactions()
    {
        await using var cluster = await MemoryCluster.StartAsync(silos: 2);
        var (book, paid) = (MemoryCluster.BookOf(cluster.Silos[0]), 0);
        using var stopped = new CancellationTokenSource();
        for (var i = 0; i < 16; i++)
            await book.SendAsync(new Fill($"p{i}", 1_000_000), CommandId.From("fill", $"{i}"));
        var senders = Enumerable.Range(0, 16).Select(i => Task.Run(() => PayAsync(i))).ToList();
        await Wait.UntilAsync(() => Volatile.Read(ref paid) > 100, "transactions are running");

        await cluster.RemoveAsync(cluster.Silos[1]);
        // A silo completes only the transactions of partitions that it owns.
        await Wait.UntilAsync(() => MemoryCluster.OwnedBy(cluster.Silos[0]) == MemoryCluster.Map.Count, "the last silo owns the book");
        var before = Volatile.Read(ref paid);
        await Wait.UntilAsync(() => Volatile.Read(ref paid) > before + 100, "the last silo runs transactions");
        await cluster.RemoveAsync(cluster.Silos[0]);
        await stopped.CancelAsync();
        await Task.WhenAll(senders);

        await using var stored = BookOperations.Of(new StoredBook(cluster.Ledgers, cluster.Coordinator), null, _ => default);
        var events = await (await stored.OpenEventsAsync(withCopies: false, default, default)).ToListAsync();
        Assert.Equal(16, events.CountBy(each => each.Metadata.CommandId).Count(command => command.Value != 2)); // the fills

        async Task PayAsync(int from)
        {
            while (!stopped.IsCancellationRequested)
            {
                try
                {
                    await book.SendAsync(new Pay($"p{from}", $"p{(from + 1) % 16}", 1), new CommandId(Guid.NewGuid())).AsTask()
                        .WaitAsync(stopped.Token);
                    Interlocked.Increment(ref paid);
                }
                catch (Exception e) when (e is OperationCanceledException or DaybookException { Code: ErrorCode.Closed })
                {
                    return;
                }
                catch (DaybookException e) when (e.IsTransient)
                {
                    await Task.Yield();
                }
            }
        }
    }
}
