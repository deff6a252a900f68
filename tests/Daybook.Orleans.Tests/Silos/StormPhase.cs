using Daybook.Orleans.Silo;
using Daybook.Tiering;

namespace Daybook.Orleans.Tests.Silos;

/// <summary>Half of a storm. One half has placement groups and the other has none, and the book is re-partitioned between them.</summary>
/// <param name="Rule">The placement rule of its book.</param>
/// <param name="Seed">The seed of its faults.</param>
/// <param name="Faults">How many faults of each kind it has.</param>
/// <param name="Transactions">How many transactions its clients make at least.</param>
internal sealed record StormPhase(PlacementRule Rule, int Seed, int Faults, int Transactions)
{
    /// <summary>Timers that are set this far ahead at the end of the first half are pending during the re-partitioning.</summary>
    public static readonly TimeSpan Pause = TimeSpan.FromSeconds(15);

    private static readonly PlacementRule s_groups = PlacementRule.ByKeyPrefix(':');

    /// <summary>A storm with a single fault of each kind has it in the second half.</summary>
    public static (StormPhase First, StormPhase Second) Halves(bool endsWithGroups, int seed, int faults, int transactions) => (
        new(endsWithGroups ? PlacementRule.Spread : s_groups, seed, faults / 2, transactions / 2),
        new(endsWithGroups ? s_groups : PlacementRule.Spread, seed + 100, faults - (faults / 2), transactions / 2));

    /// <summary>Opens the book of the first half, whose processes have ended, and gives it this half's rule in other stores.</summary>
    public async Task RepartitionAsync(DaybookBuilder from, DaybookBuilder to)
    {
        await using var book = await from.OpenAsync();
        await book.RepartitionAsync(to.UsePlacement(Rule, allowUnmatched: true).AllowRepeatedEvents(), PurseBook.Partitions);
    }

    /// <summary>Lets faults happen while clients work, until they have made this half's transactions.</summary>
    /// <param name="rage">Causes the faults, and waits for a part of the work after each.</param>
    /// <param name="work">Runs the clients until they are stopped.</param>
    /// <param name="made">Counts their transactions.</param>
    /// <param name="patience">How long they may make no progress.</param>
    public async Task RunAsync(Func<Func<double, Task>, Task> rage, Func<CancellationToken, Task> work, Func<int> made, TimeSpan patience)
    {
        const int Progress = 100;
        using var over = new CancellationTokenSource();
        var (before, working) = (made(), work(over.Token));
        await rage(HasDoneAsync);
        await HasDoneAsync(1);
        await over.CancelAsync();
        await working.WaitAsync(patience);

        async Task HasDoneAsync(double part)
        {
            do
            {
                var next = made() + Progress;
                await Wait.UntilAsync(() => working.IsCompleted || made() >= next, $"clients made transaction {next:N0}", patience);
            }
            while (!working.IsCompleted && made() - before < part * Transactions);
        }
    }
}
