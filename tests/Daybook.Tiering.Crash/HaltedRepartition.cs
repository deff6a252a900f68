using Daybook.BookKeeper;
using Daybook.Tiering.Tests.Support;

namespace Daybook.Tiering.Crash;

/// <summary>Gives books on a cluster another number of partitions, and stops at another step of each.</summary>
internal static class HaltedRepartition
{
    /// <summary>Book n goes from "/old-n" to "/new-n", and no further once n records were written. Prints "book n halted" then, or
    /// "book n done" when it takes fewer.</summary>
    /// <param name="zooKeeper">The cluster.</param>
    /// <param name="books">How many books there are, from 1.</param>
    public static async Task RunAsync(string zooKeeper, int books)
    {
        await Task.WhenAll(Enumerable.Range(1, books).Select(book => RepartitionAsync(zooKeeper, book)));
        await Task.Delay(Timeout.Infinite);
    }

    private static async Task RepartitionAsync(string zooKeeper, int book)
    {
        var written = 0;
        var target = new DaybookBuilder().UseBookKeeper(zooKeeper, root: $"/new-{book}");
        var records = target.Coordinator!;
        target.UseCoordinator(async token => new PacedCoordinator(await records(token), written: CountAsync));
        await using var old = await new DaybookBuilder().UseBookKeeper(zooKeeper, root: $"/old-{book}").Setup.OpenStoresAsync(default);
        await RepartitionExtensions.RepartitionAsync(old.Ledgers, new PacedCoordinator(old.Coordinator, written: CountAsync), null,
            target, 3, () => Task.FromResult<IReadOnlyList<Reactions.ReactionProgress>>([]), null, default);
        Console.WriteLine($"book {book} done");

        async Task CountAsync(string key)
        {
            var number = Interlocked.Increment(ref written);
            if (number == book)
                Console.WriteLine($"book {book} halted");
            if (number >= book)
                await Task.Delay(Timeout.Infinite);
        }
    }
}
