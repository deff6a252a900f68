using Daybook.Core.Log;
using Daybook.Core.Partition;

namespace Daybook;

// A rewind is previewed, checked and carried out partition by partition. The reaction is paused, so no order among them matters.
internal sealed partial class ConsumerControl
{
    private const int PartitionsAtOnce = 32;

    private static readonly OrderKey s_afterAll = new(SequenceNumber.MaxValue, new(default, new(long.MaxValue)));

    private bool IncludesUnhandled { get; init; }

    /// <summary>A control whose previews can include the events from before a reaction's start, and those that were skipped.</summary>
    public ConsumerControl WithUnhandled(bool includes) => new(partitions) { IncludesUnhandled = includes };

    /// <inheritdoc cref="ConsumerAdminExtensions.PreviewRewindAsync(BookAdmin, string, DateTimeOffset, CancellationToken)"/>
    public async Task<RewindPreview> PreviewRewindAsync(string name, DateTimeOffset from, CancellationToken cancellationToken)
    {
        var reaction = ProgressRecords.WithPrefix(name);
        var found = await EachAsync(each => FindAsync(each, reaction, new(Time: from), cancellationToken)).ConfigureAwait(false);
        List<RewindShare> shares = [.. found.Select(each => each.Share).OfType<RewindShare>()];
        if (shares.Count == found.Count)
            return PreviewOf(reaction, shares);
        if (shares.Count > 0)
            throw new DaybookException(ErrorCode.Unavailable,
                $"'{reaction}' runs in order on some partitions only. Preview the rewind again when the deployment has finished.");
        var first = RewindStart.Least(found.Select(each => each.Place)) ?? s_afterAll;
        return await PreviewCommandsAsync(reaction, first, cancellationToken).ConfigureAwait(false);
    }

    /// <inheritdoc cref="ConsumerAdminExtensions.PreviewRewindAsync(BookAdmin, string, Position, CancellationToken)"/>
    public async Task<RewindPreview> PreviewRewindAsync(string name, Position from, CancellationToken cancellationToken)
    {
        RequestCheck.Position(from, partitions.Map.Count);
        var reaction = ProgressRecords.WithPrefix(name);
        var (own, place) = await FindAsync(from.Partition, reaction, new(Offset: from.Offset), cancellationToken).ConfigureAwait(false);
        return own is null
            ? await PreviewCommandsAsync(reaction, place!.Value, cancellationToken).ConfigureAwait(false)
            : PreviewOf(reaction, await EachAsync(ShareOfAsync).ConfigureAwait(false));

        // Records with the same number are ordered by partition.
        Task<RewindShare> ShareOfAsync(PartitionId each) => each == from.Partition ? Task.FromResult(own) : ShareAsync(
            each, reaction, new(Place: place!.Value.Sequence.Plus(each.Value < from.Partition.Value ? 1 : 0)), cancellationToken);
    }

    /// <inheritdoc cref="ConsumerAdminExtensions.RewindReactionAsync"/>
    public async Task RewindAsync(RewindPreview preview, CancellationToken cancellationToken)
    {
        if (preview.Shares.Count != partitions.Map.Count)
            throw new DaybookException(ErrorCode.InvalidArgument, "The preview was made for another book. Preview the rewind on this one.");
        await EachAsync(each => StepAsync(each, RewindStep.Check)).ConfigureAwait(false);
        try
        {
            var move = preview.IncludesUnhandled ? RewindStep.MoveWithSkipped : RewindStep.Move;
            await EachAsync(each => StepAsync(each, move)).ConfigureAwait(false);
        }
        catch (DaybookException e)
        {
            throw new DaybookException(e.Code,
                $"'{preview.Reaction}' may be rewound in some partitions only. Repeat the call before you resume it. {e.Message}", e);
        }

        Task<bool> StepAsync(PartitionId partition, RewindStep step)
        {
            var share = preview.Shares[partition.Value];
            return AskAsync(
                new RewindQuery(partition, preview.Reaction, share.Target, share.Handled, share.Ahead, step), cancellationToken);
        }
    }

    private async Task<RewindPreview> PreviewCommandsAsync(string reaction, OrderKey first, CancellationToken token) =>
        PreviewOf(reaction, await EachAsync(each => ShareAsync(each, reaction, new(Command: first), token)).ConfigureAwait(false));

    private async Task<RewindShare> ShareAsync(PartitionId partition, string reaction, RewindStart start, CancellationToken token) =>
        (await FindAsync(partition, reaction, start, token).ConfigureAwait(false)).Share!;

    private Task<RewindFinding> FindAsync(PartitionId partition, string reaction, RewindStart start, CancellationToken token) =>
        AskAsync(new PreviewRewindQuery(partition, reaction, start with { IncludesUnhandled = IncludesUnhandled }), token);

    private RewindPreview PreviewOf(string reaction, List<RewindShare> shares) =>
        new(reaction, shares) { IncludesUnhandled = IncludesUnhandled };

    private async Task<List<T>> EachAsync<T>(Func<PartitionId, Task<T>> ask)
    {
        var all = new List<T>();
        foreach (var some in partitions.Map.All.Chunk(PartitionsAtOnce))
            all.AddRange(await Task.WhenAll(some.Select(ask)).ConfigureAwait(false));
        return all;
    }
}
