using Daybook.Core.Common;
using Daybook.Core.Log;
using Daybook.Core.Model;

namespace Daybook.Core.Partition;

/// <summary>Reads that combine an owner's table with its runs. The table is asked first, so a flush in between hides nothing.</summary>
/// <param name="worker">Has the runs.</param>
/// <param name="post">Gives the owner a request.</param>
/// <param name="gate">The streams that it hides are not listed, even while the runs still have them.</param>
/// <param name="tombstones">Nor are these.</param>
internal sealed class OwnerHeads(HeadWorker worker, Action<Request> post, StreamGate gate, Tombstones tombstones) : IStreamPlaces
{
    /// <summary>The same, but it also lists deleted aggregates.</summary>
    public OwnerHeads WithDeleted() => new(worker, post, gate, new Tombstones());

    /// <summary>One page of the streams. It has a cursor for the next.</summary>
    public async ValueTask<(List<NamedHead> Streams, ListCursor Next)> ListAsync(ListRequest request, CancellationToken cancellationToken)
    {
        post(request);
        var newer = await request.AnswerAsync(cancellationToken).ConfigureAwait(false);
        var streams = await worker.ReadAsync(newer, (runs, heads, token) => runs.ListAsync(request.Range, heads, token), cancellationToken)
            .ConfigureAwait(false);
        var after = streams.Count < request.Range.Most ? default : new ListCursor(streams[^1].Name);
        streams.RemoveAll(stream => gate.Hides(stream.Name) || tombstones.Has(stream.Name));
        return (streams, after);
    }

    /// <summary>Has all streams visited, a page at a time. Those that are created meanwhile may be left out.</summary>
    public async ValueTask VisitAsync(Func<List<NamedHead>, ValueTask> visit, CancellationToken cancellationToken)
    {
        var next = default(ListCursor);
        do
        {
            (var streams, next) = await ListAsync(new ListRequest("", next), cancellationToken).ConfigureAwait(false);
            await visit(streams).ConfigureAwait(false);
        }
        while (next != default);
    }

    public async ValueTask<IReadOnlyList<(long Version, Location At)>> FindAsync(
        string stream, long from, long to, CancellationToken cancellationToken)
    {
        var request = new PlacesRequest(stream);
        post(request);
        var recent = await request.AnswerAsync(cancellationToken).ConfigureAwait(false);
        var stored = recent is [var oldest, ..] && oldest.Version <= from ? []
            : await worker.ReadAsync(0, (runs, _, token) => runs.PlacesAsync(stream, from, to, token), cancellationToken)
                .ConfigureAwait(false);
        return PlaceList.Between(stored.Concat(recent), from, to);
    }
}
