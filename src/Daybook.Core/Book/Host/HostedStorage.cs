using Daybook.Core.Features;
using Daybook.Core.Log;
using Daybook.Projections;
using Daybook.Reactions;
using Daybook.Scheduling;

namespace Daybook;

/// <summary>
/// The storage of a book that is running in this process, for a backup or a move to other stores. Once a move has stopped the partitions,
/// disposing of this closes the book, however the move ends.
/// </summary>
internal sealed class HostedStorage : IAsyncDisposable
{
    private readonly Book _book;
    private bool _isStopped;

    private HostedStorage(Book book, StoredBook storage) => (_book, Storage) = (book, storage);

    public StoredBook Storage { get; }

    public Scheduler Scheduler => _book.Scheduler;

    public TimeProvider Time => _book.Time;

    /// <summary>Waits until the stores are open.</summary>
    /// <exception cref="DaybookException"><see cref="ErrorCode.InvalidArgument"/>: the process is a client of silos.</exception>
    public static async ValueTask<HostedStorage> OfAsync(IDaybook book, CancellationToken cancellationToken)
    {
        ArgumentNullException.ThrowIfNull(book);
        var local = IBookHost.Of(book)?.Local ?? throw new DaybookException(ErrorCode.InvalidArgument,
            "This process has no access to the ledgers of the book. Make the call in a process that opens the book, such as a silo.");
        return new HostedStorage(local, await local.Storage.OpenedAsync(cancellationToken).ConfigureAwait(false));
    }

    /// <summary>The end of a journal that this process writes; null for others.</summary>
    public JournalOffset? HeadOf(PartitionId partition) => _book.HeadOf(partition);

    /// <summary>Has all partitions write what their next owners need, while they still serve.</summary>
    public Task PrepareAsync() => EachAsync(_book.Node.PrepareToStopAsync);

    /// <summary>Ends the ownership of all partitions that this process has.</summary>
    public async Task StopAsync()
    {
        _isStopped = true;
        if (_book.Expiry is { } expiry)
            await expiry.DisposeAsync().ConfigureAwait(false); // it would go on to exchange ledgers
        await EachAsync(_book.Node.StopAsync).ConfigureAwait(false);
    }

    /// <summary>How far the reactions are, also those that other processes run, if the read models are shared.
    /// Those that go on meanwhile get some events again.</summary>
    public async Task<IReadOnlyList<ReactionProgress>> ReactionsAsync()
    {
        if (!_book.Projections.Registered.Any(IsReaction))
            return [];
        if (_book.ReadModels.Opened().Sink is ICheckpointSink shared
            && await shared.ReadProgressAsync().ConfigureAwait(false) is { Count: > 0 } all)
            return all;
        return [.. _book.Projections.Status.Where(status => IsReaction(status.Projection))
            .Select(status => new ReactionProgress(status.Projection.Name, new Position(status.Partition, status.Checkpoint)))];
    }

    public ValueTask DisposeAsync() => _isStopped ? _book.DisposeAsync() : default;

    private static bool IsReaction(ProjectionId id) => id.Name.StartsWith(ProjectionId.ReactionPrefix, StringComparison.Ordinal)
        && id != TimerWriter.Id;

    private Task EachAsync(Func<PartitionId, ValueTask> act) =>
        Task.WhenAll(_book.Partitions.Select(partition => act(partition.Partition).AsTask()));
}
