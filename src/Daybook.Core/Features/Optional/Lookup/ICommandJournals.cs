using Daybook.Core.Log;
using Daybook.Core.Model;
using Daybook.Core.Rpc;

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
        await QueryAsync(new CommandQuery(partition, id), cancellationToken).ConfigureAwait(false) is { } found
            ? found with { Outcome = book.Models.Now.Open(found.Outcome!) }
            : null;

    public ValueTask<CommandPage> SearchAsync(PartitionId partition, CommandSearch search, CancellationToken cancellationToken) =>
        QueryAsync(new CommandSearchQuery(partition, search), cancellationToken);

    public string? TypeOf(ulong fingerprint) =>
        book.Models.Now.NameOf(fingerprint) is var name && CommandFingerprint.IsOf(name, fingerprint) ? name : null;

    /// <summary>An earlier release reports a request that it does not know as damaged, and only its message tells the two apart.</summary>
    private async ValueTask<T> QueryAsync<T>(RpcRequest<T> query, CancellationToken cancellationToken)
    {
        try
        {
            return await book.Partitions.QueryAsync(query, cancellationToken).ConfigureAwait(false);
        }
        catch (DaybookException e) when (e.Code is ErrorCode.Corrupted or ErrorCode.NewerFormat
            && e.Message.Contains("A request from another process ", StringComparison.Ordinal))
        {
            throw new DaybookException(ErrorCode.NewerFormat,
                $"The owner of partition {query.Partition} runs a release of Daybook before 0.3.0, which cannot search for commands. " +
                "Finish the rolling upgrade, or use the tool with the book's store as --book.", e);
        }
    }
}
