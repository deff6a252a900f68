using Daybook.Core.Common;
using Daybook.Core.Log;

namespace Daybook.Core.Partition;

/// <summary>The machine's side of the index of heads: it hands out the dirty ones, drops those that are stored, and holds commands back
/// while flushes or appends lag, so that memory stays bounded.</summary>
internal sealed class HeadKeeper(PartitionContext context)
{
    /// <summary>At this multiple of the limit of dirty heads, commands wait for the flush.</summary>
    private const int Lagging = 2;

    /// <summary>If flushes fail, commands run until this multiple, and are then refused.</summary>
    private const int Full = 4;

    private const int LeastFull = 10_000;

    private readonly StreamTable _table = context.State.Streams;
    private readonly Queue<WriteRequest> _held = [];
    private bool _isFailing;

    public IEnumerable<Request> Held => _held;

    /// <summary>Whether a flush should begin.</summary>
    public bool IsDue => _table.Changes.IsDue;

    /// <summary>A deferred entry leaves only with a later one, so commands must not wait for it.</summary>
    private bool AppendsLag => context.Batches.BytesInFlight > context.Limits.UnwrittenBytes && !context.Batches.Pending[^1].IsDeferred;

    /// <summary>Adopts the present limit of dirty heads.</summary>
    public void Resize() => _table.Resize(context.Limits.DirtyHeads);

    /// <summary>Frees the places of heads that have left.</summary>
    public void Compact() => _table.Compact();

    public void List(ListRequest request) => context.Outbox.ReplyFromAllMemory(request, _table.Unstored(request.Range));

    /// <summary>Keeps a new command for later, or refuses it, if there are too many dirty heads or unwritten bytes.</summary>
    public bool Holds(WriteRequest write)
    {
        if (_held.Count == 0 && !_table.Changes.Exceeds(Lagging) && !AppendsLag)
            return false;
        if (!_isFailing)
            _held.Enqueue(write);
        else if (!_table.Changes.Exceeds(Full) || _table.Changes.Added - _table.Changes.Released < LeastFull)
            return false;
        else if (!context.History.AnswerFromWindow(write))
            context.Outbox.Fail(write, PartitionErrors.HeadsLag(context.Id));
        return true;
    }

    /// <summary>The oldest command that was held, if it can run now.</summary>
    public WriteRequest? Take() =>
        _held.Count > 0 && (_isFailing || !(_table.Changes.Exceeds(Lagging) || AppendsLag)) ? _held.Dequeue() : null;

    public void Capture(FlushRequest request)
    {
        if (request.IsOptional && !IsDue)
            context.Outbox.Reply(request, null);
        else
            context.Outbox.ReplyWhenDurable(request, new HeadFlush(_table, context.Batches.Open.Entry.Next));
    }

    public void Adopt(HeadsChanged changed)
    {
        context.State.Heads = changed.Runs;
        if (changed.Flushed is not { } last)
            return;
        _isFailing = false;
        _table.Release(last);
    }

    public void Fail() => _isFailing = true;

    public void Find(PlacesRequest request)
    {
        var places = new List<(long Version, Location At)>();
        if (_table.Find(request.Stream) is { } head)
            _table.Changes.Capture().PlacesOf(head.Change, places);
        if (places.Count > 0)
            context.Outbox.ReplyWhenDurable(request, places);
        else
            context.Outbox.Reply(request, places);
    }

    public void Find(MilestonesRequest request)
    {
        if (_table.Find(request.Stream) is { } head && _table.Changes.Capture().MilestonesOf(head.Change) is [_, ..] noted)
            context.Outbox.ReplyWhenDurable(request, noted);
        else
            context.Outbox.Reply(request, []);
    }
}
