using Daybook.Core.Log;
using Daybook.Core.Partition;
using Daybook.Core.Tests.Transcripts;

namespace Daybook.Core.Tests.Exploring;

/// <summary>What the <see cref="Explorer"/> explores: two batches on three partitions, each of which has one account.</summary>
/// <param name="Crashes">How often a partition may crash.</param>
/// <param name="Timeouts">How often a partition may time out while messages or entries are still in flight.</param>
internal sealed record Setting(int Crashes, int Timeouts)
{
    public const int Partitions = 3;

    /// <summary>The account of each partition.</summary>
    public static readonly string[] Accounts = ["amy", "bob", "cat"];

    /// <summary>The commands, by their numbers. The first three open the accounts. Whether 4 is rejected depends on 3. The last two are
    /// always rejected, because they draw on an account that does not exist.</summary>
    public static readonly Post[] Commands =
    [
        new(["amy"], [100]), new(["bob"], [100]), new(["cat"], [100]),
        new(["amy", "bob"], [-60, 60]), new(["amy", "cat"], [-50, 50]), new(["amy", "bob", "cat"], [-3, 1, 2]),
        new(["cat", "bob"], [-4, 4]), new(["cat", "bob"], [-8, 8]),
        new(["amy", "abe"], [0, -1]), new(["cat", "cara"], [0, -1]),
    ];

    /// <summary>The commands that reach each partition at the start. One is followed by its retry. The first waits for its state to be
    /// loaded, so the others queue behind it and form a batch.</summary>
    public static readonly int[][] Arrivals = [[8, 3, 3, 4, 5], [], [9, 6, 7]];

    /// <summary>Each record has its own entry, so that a crash can keep any part of a batch.</summary>
    public static readonly PartitionLimits Limits = new() { BatchThreshold = 1, BatchBytes = EntryFrame.HeaderBytes, SnapshotEvery = 0 };

    /// <summary>
    /// Whether two kinds of steps happen as soon as they can, because a delay of them looks to the other partitions like a slow message or a
    /// lost End record: the writes of a partition that will not crash any more, and the receipt of an Applied message.
    /// </summary>
    public bool IsReduced { get; init; } = true;

    /// <summary>Seeded bug: the machines take the store for one that keeps an order across ledgers.</summary>
    public bool ClaimsOrder { get; init; }

    /// <summary>Seeded bug: changes the messages that partitions send.</summary>
    public Action<TransactionMessage> Sabotage { get; init; } = _ => { };

    public static int AmountOf(int command, string account) =>
        Commands[command].Keys.Zip(Commands[command].By).Single(posting => posting.First == account).Second;
}

/// <summary>An invariant does not hold.</summary>
public sealed class ViolationException(string message) : Exception(message)
{
    public static void ThrowUnless(bool holds, string otherwise)
    {
        if (!holds)
            throw new ViolationException(otherwise);
    }
}
