using Daybook.Core.Log;
using Daybook.Core.Partition;
using Daybook.Reactions;

namespace Daybook.Core.Operations;

/// <summary>What queries can read from any book: <see cref="RunningBook"/> asks the owners of its partitions, and
/// <see cref="StoredSource"/> replays their journals.</summary>
internal interface IBookSource
{
    /// <summary>The ledgers and records; null where they are out of reach.</summary>
    StoredBook? Stored { get; }

    /// <returns>Null if no partition remembers the command.</returns>
    Task<Outcome?> OutcomeOfAsync(CommandId command, CancellationToken cancellationToken);

    /// <summary>The partitions that may have transactions in doubt, and those about which nothing is known.</summary>
    Task<(IReadOnlyList<PartitionId> Candidates, IReadOnlyList<PartitionId> Silent)> FindInDoubtAsync(CancellationToken cancellationToken);

    /// <returns>Null if the partition does not respond.</returns>
    Task<InDoubtReport?> TransactionsOfAsync(PartitionId partition, CancellationToken cancellationToken);

    /// <inheritdoc cref="IDeadLetters.ListAsync"/>
    Task<IReadOnlyList<DeadLetter>> DeadLettersAsync(string? reaction, CancellationToken cancellationToken);

    /// <summary>The reactions that run or have recorded progress, named with their prefix; null if the book cannot tell.</summary>
    Task<IEnumerable<string>?> ReactionsAsync(CancellationToken cancellationToken);

    /// <inheritdoc cref="BookAdmin.GetUpgradeStatusAsync"/>
    Task<UpgradeStatus> UpgradeStatusAsync(CancellationToken cancellationToken);

    /// <inheritdoc cref="BookAdmin.AreSideEffectsOffAsync"/>
    ValueTask<bool> AreSideEffectsOffAsync(CancellationToken cancellationToken);
}
