using Daybook.Coordination;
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
    private int _converted;
    private int _toConvert;
    private bool _isFailing;

    public IEnumerable<Request> Held => _held;

    /// <summary>Whether a flush should begin.</summary>
    public bool IsDue => _converted < _toConvert || _table.Changes.IsDue;

    /// <summary>A deferred entry leaves only with a later one, so commands must not wait for it.</summary>
    private bool AppendsLag => context.Batches.BytesInFlight > context.Limits.UnwrittenBytes && !context.Batches.Pending[^1].IsDeferred;

    /// <summary>Begins to move the heads into runs if the journal's level allows it, a slice with each flush.</summary>
    public void Convert()
    {
        if (!_table.IsTracked && context.Batches.Level >= BookLevels.V03)
            (_table.Changes.Limit, _toConvert) = (context.Limits.DirtyHeads, _table.Places);
    }

    /// <summary>Adopts the present limit of dirty heads.</summary>
    public void Resize()
    {
        if (_table.IsTracked)
            _table.Resize(context.Limits.DirtyHeads);
    }

    /// <summary>Frees the places of heads that have left, unless the heads are still being converted by their places.</summary>
    public void Compact()
    {
        if (_table.IsTracked && _converted >= _toConvert)
            _table.Compact();
    }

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
        if (!_table.IsTracked || (request.IsOptional && !IsDue))
        {
            context.Outbox.Reply(request, null);
            return;
        }
        if (_converted < _toConvert && !_isFailing)
            ConvertSlice();
        request.HasMore = _converted < _toConvert;
        context.Outbox.ReplyWhenDurable(request, new HeadFlush(_table, request.HasMore ? default : context.Batches.Open.Entry.Next));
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
        var head = _table.Find(request.Stream);
        if (!_table.IsTracked || head?.Change == HeadChanges.Untracked)
            context.Outbox.Reply(request, null);
        else if (head is not null && _table.Changes.Capture().MilestonesOf(head.Change) is [_, ..] noted)
            context.Outbox.ReplyWhenDurable(request, noted);
        else
            context.Outbox.Reply(request, []);
    }

    public void List(ListRequest request)
    {
        var (range, place) = (request.Range, request.From.Place);
        if (_table.IsTracked ? place > 0 : range.After is not null)
            context.Outbox.Fail(request, PartitionErrors.ListedDuringUpgrade(context.Id));
        else
            context.Outbox.ReplyWhenDurable(request, _table.IsTracked ? new HeadPage(_table.Unstored(range), null) : Slice(range, place));
    }

    private HeadPage Slice(NameRange range, int place)
    {
        var streams = new List<NamedHead>();
        foreach (var head in _table.Slice(Math.Min(place, _table.Places), range.Most))
        {
            if (head is { Version: > 0 } && range.Includes(head.Name))
                streams.Add(new NamedHead(head.Name, head.Stored));
        }
        return new HeadPage(streams, place + range.Most < _table.Places ? new ListCursor(place + range.Most, null) : default(ListCursor));
    }

    private void ConvertSlice()
    {
        var slice = _table.Slice(_converted, Math.Min(context.Limits.DirtyHeads, _toConvert - _converted));
        _converted += slice.Length;
        foreach (var head in slice)
        {
            if (head is { Change: HeadChanges.Untracked, IsEmpty: false })
                _table.Changes.Add(head);
        }
    }
}
