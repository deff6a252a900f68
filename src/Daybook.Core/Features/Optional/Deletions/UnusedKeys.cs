using Daybook.Core.Log;
using Daybook.Core.Partition;
using Daybook.Jobs;

namespace Daybook.Core.Features;

/// <summary>Erases the key of a deleted aggregate once no event needs it, so that backups lose its personal data too. Any other subject
/// keeps its key, because an erased one could never get personal data again.</summary>
/// <remarks>The owner of the first partition does it for all, with one search of the book.</remarks>
internal sealed class UnusedKeys(Book book) : IDataPlace
{
    private const int SubjectsAtOnce = 1000;

    /// <summary>Other places may keep an order waiting, which must not repeat the search.</summary>
    private readonly HashSet<Guid> _done = [];

    public async ValueTask<bool> FollowAsync(
        PartitionOwner owner, RemovalOrder order, RemovalScope scope, IRemovalFindings findings, CancellationToken cancellationToken)
    {
        if (scope.Kind != RemovalKind.Deletion || owner.Id != default || _done.Contains(order.Token)
            || book.Model.Codec.Personal is not { IsActive: true, Keys: { } keys })
            return true;
        try
        {
            await EraseAsync(keys, scope, cancellationToken).ConfigureAwait(false);
        }
        catch (DaybookException) when (scope.Force)
        {
            // The report names the keys of personal data among what may stay.
        }
        _done.Add(order.Token);
        return true;
    }

    private static IEnumerable<string> SubjectsOf(RecordedEvent recorded)
    {
        try
        {
            return SealedPart.In(recorded.Type, recorded.Data.Span).Select(part => part.Subject);
        }
        catch (DaybookException)
        {
            return []; // no key opens a damaged body
        }
    }

    private async Task EraseAsync(SubjectKeyRing keys, RemovalScope scope, CancellationToken cancellationToken)
    {
        var tombstones = book.Client.Models.Tombstones;
        var mayFreeOthers = scope.Streams.Any(stream => book.Model.AggregateOf(new StreamId(stream))?.NamesSubjects == true);
        var unused = new HashSet<string>(StringComparer.Ordinal);
        foreach (var some in (mayFreeOthers ? tombstones.All : scope.Streams).Chunk(SubjectsAtOnce))
        {
            var found = await keys.Store.FindAsync(some, cancellationToken).ConfigureAwait(false);
            unused.UnionWith(found.Where(key => key.ForgottenAt is null).Select(key => key.Subject));
        }
        if (unused.Count == 0)
            return;
        await foreach (var recorded in book.Checked.EventsAsync(cancellationToken).ConfigureAwait(false))
        {
            if (!(recorded.Tags ?? [recorded.Stream.Value]).All(tombstones.Has))
                unused.ExceptWith(SubjectsOf(recorded));
            if (unused.Count == 0)
                return;
        }
        foreach (var subject in unused)
        {
            keys.Forget([await keys.EraseAsync(subject, book.Time.GetUtcNow(), cancellationToken).ConfigureAwait(false)]);
            Job.Heartbeat();
        }
    }
}
