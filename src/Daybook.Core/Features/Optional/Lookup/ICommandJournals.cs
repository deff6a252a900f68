using Daybook.Core.Log;
using Daybook.Core.Model;

namespace Daybook.Core.Features;

/// <summary>The journals of a book, as a <see cref="CommandFinder"/> reads them: through their owners, or from the store.</summary>
internal interface ICommandJournals
{
    PartitionMap Map { get; }

    /// <summary>How many partitions may be read at a time.</summary>
    int AtOnce { get; }

    /// <inheritdoc cref="CommandQuery"/>
    ValueTask<LoggedCommand?> FindAsync(PartitionId partition, CommandId id, CancellationToken cancellationToken);

    ValueTask<CommandPage> SearchAsync(PartitionId partition, CommandSearch search, CancellationToken cancellationToken);

    /// <summary>The name of the command type with a <see cref="CommandFingerprint"/>; null if this process does not know it.</summary>
    string? TypeOf(ulong fingerprint);
}

/// <summary>Reads the journals of a running book through their owners.</summary>
internal sealed class OwnerJournals(BookClient book) : ICommandJournals
{
    public PartitionMap Map => book.Partitions.Map;

    public int AtOnce => 8;

    public async ValueTask<LoggedCommand?> FindAsync(PartitionId partition, CommandId id, CancellationToken cancellationToken) =>
        await book.Partitions.QueryAsync(new CommandQuery(partition, id), cancellationToken).ConfigureAwait(false) is { } found
            ? found with { Outcome = book.Models.Now.Open(found.Outcome!) }
            : null;

    public ValueTask<CommandPage> SearchAsync(PartitionId partition, CommandSearch search, CancellationToken cancellationToken) =>
        book.Partitions.QueryAsync(new CommandSearchQuery(partition, search), cancellationToken);

    public string? TypeOf(ulong fingerprint) =>
        book.Models.Now.NameOf(fingerprint) is var name && CommandFingerprint.IsOf(name, fingerprint) ? name : null;
}
