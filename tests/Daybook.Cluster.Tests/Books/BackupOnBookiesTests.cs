using Daybook.BookKeeper;
using Daybook.Memory;
using Daybook.Servers.BookKeeper;
using Daybook.Servers.Debian;
using Daybook.Tiering;

namespace Daybook.Cluster.Tests.Books;

/// <summary>A book whose cluster is lost.</summary>
[Integration]
public sealed class BackupOnBookiesTests
{
    private static readonly TimeSpan s_patience = TimeSpan.FromMinutes(1);

    [SkippableFact(typeof(MissingToolException)), Soak]
    public async Task Book_on_bookies_is_backed_up_under_load_and_restored_into_another_cluster()
    {
        var (under, load) = (new MemoryUnderStore(), new PassingLoad(seed: 15));
        await using (var cluster = await BookieCluster.StartAsync(1))
        {
            await using var book = await On(cluster).OpenAsync();
            await load.SendAsync(book, 500);
            var backup = book.BackUpAsync(under).AsTask();
            await new PassingLoad(seed: 16).SendUntilAsync(book, backup).WaitAsync(s_patience);
            await backup;
        }
        await using var other = await BookieCluster.StartAsync(1);
        var restores = await Task.WhenAll(
            Enumerable.Range(0, 2).Select(_ => Record.ExceptionAsync(async () => await On(other).RestoreAsync(under))));
        Assert.Equal(ErrorCode.InvalidArgument, ((DaybookException)Assert.Single(restores.OfType<Exception>())).Code);
        await using var restored = await On(other).OpenAsync();
        Assert.Equal(500, await load.AcknowledgedAsync(restored));
        Assert.Equal(0, await PassingLoad.SumAsync(restored));
    }

    private static DaybookBuilder On(BookieCluster cluster) => new DaybookBuilder()
        .UseBookKeeper(cluster.ConnectString, ensemble: 1, writeQuorum: 1, ackQuorum: 1).AddHandlers(typeof(PurseHandlers))
        .Configure(o => o.Partitions = 4);
}
