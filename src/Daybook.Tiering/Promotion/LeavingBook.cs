using Daybook.Core.Features;
using Daybook.Core.Log;
using Daybook.Projections;
using Daybook.Reactions;

namespace Daybook.Tiering.Promotion;

/// <summary>A book that moves to other stores: it works on until its partitions are stopped, and is closed then,
/// however the move ends.</summary>
internal sealed class LeavingBook : IAsyncDisposable
{
    private readonly Book _book;
    private bool _isStopped;

    private LeavingBook(Book book, StoredBook storage) => (_book, Storage) = (book, storage);

    public StoredBook Storage { get; }

    public static async ValueTask<LeavingBook> OfAsync(IDaybook book, CancellationToken cancellationToken)
    {
        var opened = OpenedBook.Of(book);
        return new LeavingBook(opened, await opened.Storage.OpenedAsync(cancellationToken).ConfigureAwait(false));
    }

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
