using Daybook.Core.Log;
using Daybook.Core.Partition;
using Daybook.Core.Tests.Transcripts;

namespace Daybook.Core.Tests.Exploring;

/// <summary>What the <see cref="Explorer"/> explores: two batches on three partitions, each of which has one account.</summary>
/// <remarks>Besides the two numbers, these bounds hold. Messages between two partitions stay in order, are lost only when their receiver
/// crashes, and are doubled only by resends. A crashed partition has its next owner at once. A turn has one input. When nothing is in
/// flight, waiting partitions time out in one fixed order. Commands arrive only at the start.</remarks>
/// <param name="Crashes">The most crashes in a run, of any partitions.</param>
/// <param name="Timeouts">The most early timeouts in a run: those that happen while messages or entries are still in flight.</param>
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

    /// <summary>Whether the <see cref="Reduction"/> leaves out runs that differ only in the order of independent steps.</summary>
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
