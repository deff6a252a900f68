using Daybook.Core.Model;
using Daybook.Core.Modeling;
using Daybook.Core.Partition;
using Daybook.Core.Rpc;
using Daybook.Jobs;
using Daybook.Scheduling;

namespace Daybook.Core.Features;

/// <summary>What the owner of a partition does for the <see cref="ClaimSwitch"/>.</summary>
internal sealed class ClaimSteps(Book book)
{
    private const int NamesAtOnce = 256;

    private static readonly Backoff s_pauses = new(TimeSpan.FromMilliseconds(5), TimeSpan.FromMilliseconds(200));

    /// <summary>Whether the model has unique properties, and this process has not seen the end of the switch.</summary>
    public bool IsPending => Naming.Erasing is not [] && UniqueProperties.RulesIn(book.Model).Any();

    private ClaimNaming Naming => book.Client.Models.Claims;

    /// <summary>Has this process learn the stage.</summary>
    public async Task RefreshAsync(CancellationToken cancellationToken)
    {
        if (await book.Level.IsFinalizedAsync(cancellationToken).ConfigureAwait(false))
            Naming.Erasing = await HashedClaims.ReadAsync(book.Storage.Value!, cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Refreshes, and waits until each claim that is locked at this moment has been released.</summary>
    public async Task SettleAsync(PartitionOwner owner, CancellationToken cancellationToken)
    {
        await RefreshAsync(cancellationToken).ConfigureAwait(false);
        var held = await LockedAsync(owner, cancellationToken).ConfigureAwait(false);
        for (var looks = 1; held.Count > 0; looks++)
        {
            await book.Scheduler.DelayAsync(s_pauses.After(looks), book.Removals.Host.Time, cancellationToken).ConfigureAwait(false);
            held.IntersectWith(await LockedAsync(owner, cancellationToken).ConfigureAwait(false));
        }
    }

    /// <summary>Finds the categories that have plain claims in a partition. It jumps over the streams of all others.</summary>
    /// <param name="owner">The partition's owner.</param>
    /// <param name="onlyFormer">True to look only for those of properties that the model lacks.</param>
    /// <param name="cancellationToken">Stops reading.</param>
    public async Task<string[]> FindAsync(PartitionOwner owner, bool onlyFormer, CancellationToken cancellationToken)
    {
        var model = book.Model;
        var isFound = new Dictionary<string, bool>(StringComparer.Ordinal);
        string? after = null;
        do
        {
            var request = new ListRequest("", new ListCursor(after)) { Range = new("", after, NamesAtOnce) };
            var (page, next) = await owner.Reads.Heads.ListAsync(request, cancellationToken).ConfigureAwait(false);
            foreach (var stream in page.Select(each => new StreamId(each.Name)))
            {
                if (CategoryOf(model, stream) is { } category && !isFound.ContainsKey(category)
                    && await HasPlainClaimsAsync(model, category, stream, onlyFormer, cancellationToken).ConfigureAwait(false) is { } has)
                    isFound[category] = has;
            }
            after = next.After is { } last && CategoryOf(model, new(last)) is { } ended && isFound.ContainsKey(ended) && !HasNested(ended)
                ? $"{ended}0" // the character after the slash
                : next.After;
            Job.Heartbeat();
        }
        while (after is not null);
        return [.. isFound.Where(each => each.Value).Select(each => each.Key)];

        bool HasNested(string category) =>
            UniqueProperties.RulesIn(model).Any(rule => rule.Claims.Category.StartsWith($"{category}/", StringComparison.Ordinal));
    }

    private static string? CategoryOf(BookModel model, StreamId stream) => model.AggregateOf(stream)?.Category
        ?? (stream.Value.IndexOf('/', StringComparison.Ordinal) is > 0 and var slash ? stream.Value[..slash] : null);

    /// <returns>Null if this stream does not show whether its category has any.</returns>
    private async ValueTask<bool?> HasPlainClaimsAsync(
        BookModel model, string category, StreamId stream, bool onlyFormer, CancellationToken cancellationToken)
    {
        var aggregate = model.AggregateOf(stream);
        var mayBeClaim = aggregate is null
            ? category.Contains('.', StringComparison.Ordinal) && !PlacementRule.IsOfEngine(category)
            : !onlyFormer && aggregate.StateType == typeof(UniqueValue);
        if (!mayBeClaim)
            return false;
        if (ClaimNames.MarkOf(stream, category, model.Codec.Reserved) is not null)
            return null;
        if (aggregate is not null)
            return true;
        var last = await book.Client.Partitions.KeptEventsAsync(stream, cancellationToken).FirstOrDefaultAsync(cancellationToken)
            .ConfigureAwait(false);
        return last?.Type.StartsWith("daybook.value-", StringComparison.Ordinal);
    }

    private async ValueTask<HashSet<StreamId>> LockedAsync(PartitionOwner owner, CancellationToken cancellationToken)
    {
        var model = book.Model;
        var locked = new HashSet<StreamId>();
        var request = new StreamWorkRequest(stream =>
        {
            if (model.AggregateOf(stream)?.StateType == typeof(UniqueValue))
                locked.Add(stream);
            return false; // so that the owner shows all of them
        });
        owner.Post(request);
        await request.AnswerAsync(cancellationToken).ConfigureAwait(false);
        return locked;
    }
}
