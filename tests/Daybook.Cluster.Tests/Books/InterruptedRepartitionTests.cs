using Daybook.Servers.BookKeeper;
using Daybook.Servers.Debian;
using Daybook.Servers.Network;
using Daybook.Servers.ZooKeeper;
using Daybook.Tiering;
using Daybook.Tiering.Tests.Support;

namespace Daybook.Cluster.Tests.Books;

/// <summary>A process re-partitions a book that another one uses, and does not get through: the book stays with its owner,
/// and there is one book.</summary>
[Soak]
public sealed class InterruptedRepartitionTests
{
    private const int Seed = 20_261_225;

    [SkippableFact(typeof(MissingToolException))]
    public async Task Repartitioning_that_is_cancelled_at_any_step_leaves_the_book_to_its_owner()
    {
        await using var cluster = await BookieCluster.StartAsync(3);
        var purses = new LeavingPurses(cluster.ConnectString, Seed);
        await using (var book = await purses.Old.OpenAsync())
        {
            await purses.Load.SendAsync(book, 500);
            for (var step = 1; !await TryAsync(step); step++)
                await purses.ExpectNotEndedAsync(book);
        }
        await purses.ExpectEndedAsync();

        async Task<bool> TryAsync(int step)
        {
            using var cancel = new CancellationTokenSource();
            var writes = 0;
            try
            {
                await RepartitionAsync(cluster.ConnectString, cluster, _ => ++writes == step ? cancel.CancelAsync() : Task.CompletedTask,
                    cancel.Token);
                return true;
            }
            catch (OperationCanceledException)
            {
                return false;
            }
        }
    }

    [SkippableFact(typeof(MissingToolException))]
    public async Task F1_process_that_ZooKeeper_lost_cannot_end_a_book_that_its_owner_took_back()
    {
        await using var cluster = await BookieCluster.StartAsync(3, ZooKeeperServerOptions.WithoutExpiry);
        await using var network = FaultProxy.Start(cluster.ZooKeeper.Port);
        var sessions = new SessionExpiry(cluster.ZooKeeper, network);
        var purses = new LeavingPurses(cluster.ConnectString, Seed);
        await using (var book = await purses.Old.OpenAsync())
        {
            await purses.Load.SendAsync(book, 500);
            var late = await Assert.ThrowsAsync<DaybookException>(() => RepartitionAsync(network.Address, cluster, LoseAsync, default));
            Assert.Equal(ErrorCode.NotOwner, late.Code);
            Assert.Contains("The book stays where it was", late.Message, StringComparison.Ordinal);
            await purses.ExpectNotEndedAsync(book);

            async Task LoseAsync(string written)
            {
                if (written != "book/former")
                    return;
                network.HoldAll(); // all journals are sealed, and the old book is about to end
                await sessions.ExpireAllAsync();
                await purses.ExpectAcceptedAsync(book);
                network.ReleaseAll();
            }
        }
        await RepartitionAsync(cluster.ConnectString, cluster, _ => Task.CompletedTask, default);
        await purses.ExpectEndedAsync();
    }

    /// <summary>Re-partitions the book from outside of the process that owns it.</summary>
    /// <param name="from">How to reach the old book.</param>
    /// <param name="cluster">Where both are.</param>
    /// <param name="written">Is called after each record of the new one.</param>
    /// <param name="cancellationToken">Stops it.</param>
    private static async Task RepartitionAsync(string from, BookieCluster cluster, Func<string, Task> written,
        CancellationToken cancellationToken)
    {
        var target = LeavingPurses.At(cluster.ConnectString, "/larger", 3);
        var open = target.Coordinator!;
        target.UseCoordinator(async token => new PacedCoordinator(await open(token), written: written));
        await using var old = await LeavingPurses.At(from, "/daybook", 4).Setup.OpenStoresAsync(default);
        await RepartitionExtensions.RepartitionAsync(
            old.Ledgers, old.Coordinator, null, target, 3, () => Task.FromResult<IReadOnlyList<Reactions.ReactionProgress>>([]), null,
            cancellationToken);
    }
}
