using Daybook.Core.Log;

namespace Daybook.Core.Partition;

/// <summary>What is known of the id of a request.</summary>
internal enum IdCheck
{
    /// <summary>No command is recorded under it.</summary>
    New,

    /// <summary>The request has its answer: a recorded outcome, or an error.</summary>
    Answered,

    /// <summary>The index is being read. The request must wait for <see cref="CommandLoaded"/>.</summary>
    Pending,
}

/// <summary>
/// Tells new commands from retries (invariant J5): by the window, then by the ranges and filters of the index, and if those cannot rule an
/// id out, by a load. The load starts when the command arrives, so those of the commands that wait for one stream overlap.
/// If the <see cref="IdGuard"/> cannot rule out the other partitions, the load searches those too.
/// </summary>
internal sealed class CommandHistory(PartitionContext context)
{
    /// <summary>The <see cref="WriteRequest.CheckedAt"/> of a request that has just arrived.</summary>
    public const long Unchecked = -1;

    private const long Loading = -2;

    private readonly Dictionary<Request, CommandLoad> _loads = [];
    private readonly CommandWindow _window = context.State.Commands;
    private readonly LateRetries _late = new(context);

    /// <summary>How many commands the index lacked beyond the capacity when the window shrank. They do not count as lag.</summary>
    private long _excess;

    /// <summary>The requests that wait for a load outside the queue of a stream.</summary>
    public IEnumerable<Request> Parked => _loads.Values.Where(load => load.IsParked).Select(load => load.Request);

    /// <summary>False while too many ids wait for the index.</summary>
    public bool HasRoom => _window.Held < _window.Capacity + _excess + context.Limits.MaxIndexLag;

    /// <summary>Answers a retry, or refuses a command that the gate stops, that is too late, or for which there is no room.</summary>
    public IdCheck Check(WriteRequest request)
    {
        if (context.Gate.Hides(request.First.Stream.Value))
        {
            Fail(request, context.Gate.HiddenError());
            return IdCheck.Answered;
        }
        if (AnswerFromWindow(request))
            return IdCheck.Answered;
        if (request.CheckedAt == Loading && Collect(request) is var loaded and not IdCheck.New)
            return loaded;
        var clearance = context.Guard?.BeginSearch(request);
        if (NeedsLoad(request) || clearance is not null)
        {
            Load(request, request.Id, request.CausedAt).Clearance = clearance;
            request.CheckedAt = Loading;
            return IdCheck.Pending;
        }
        if (request is RetryProbe)
            return IdCheck.New;
        var refusal = context.Gate.Refuse(request.First.Stream, request.Options)
            ?? _late.Refuse(request)
            ?? (HasRoom ? null : PartitionErrors.IndexLags(context.Id));
        if (refusal is null)
            return IdCheck.New;
        context.Outbox.Fail(request, refusal);
        return IdCheck.Answered;
    }

    /// <summary>Answers a command whose id is in the window from its record, once that is durable.</summary>
    public bool AnswerFromWindow(WriteRequest request)
    {
        if (_window.Find(request.Id) is not { } at)
            return false;
        _loads.Remove(request);
        context.Outbox.ReplyFromRecord(request, at);
        return true;
    }

    /// <summary>Whether the index may have a command that the window does not. It is asked again only if commands that were recorded since
    /// the last time have left the window.</summary>
    public bool NeedsLoad(WriteRequest request)
    {
        if (request.CheckedAt >= _window.Oldest)
            return false;
        request.CheckedAt = _window.Added;
        return context.State.Runs.MayContain(request.Id, request.CausedAt);
    }

    /// <summary>Notes where a pending request continues: with the stream that it holds, or from the start.</summary>
    public void Wait(WriteRequest request, StreamHead? held) => (_loads[request].Held, _loads[request].IsParked) = (held, held is null);

    /// <summary>Fails a request that may have a load in flight.</summary>
    public void Fail(Request request, DaybookException error)
    {
        _loads.Remove(request);
        context.Outbox.Fail(request, error);
    }

    public void Find(OutcomeRequest request)
    {
        if (_window.Find(request.Id) is { } at)
            context.Outbox.ReplyFromRecord(request!, at);
        else if (context.State.Runs.MayContain(request.Id, CommandIndex.AnyAge))
            Load(request, request.Id, CommandIndex.AnyAge).IsParked = true;
        else
            context.Outbox.ReplyFromMemory(request, null);
    }

    public void Find(LocateRequest request)
    {
        if (_window.Find(request.Id) is { } at)
            context.Outbox.ReplyWhenDurable(request, at);
        else
            context.Outbox.ReplyFromMemory(request, null);
    }

    /// <returns>The command that can continue; null if there is none, or it still waits for its stream.</returns>
    public WriteRequest? Loaded(CommandLoaded loaded)
    {
        var load = loaded.Load;
        if (_loads.GetValueOrDefault(load.Request) != load)
            return null;
        load.Result = loaded;
        if (load.Request is not OutcomeRequest request)
            return load.IsParked || load.Held is not null ? (WriteRequest)load.Request : null;
        _loads.Remove(request);
        if (loaded.Error is { } error)
            context.Outbox.Fail(request, error);
        else if (loaded.Found is { } found)
            context.Outbox.Reply(request, found.Outcome);
        else
            context.Outbox.ReplyFromMemory(request, null);
        return null;
    }

    /// <summary>Switches to other runs, and lets the commands that they have leave the window.</summary>
    public void Adopt(IndexChanged changed)
    {
        context.State.Runs = changed.Runs;
        context.Guard?.Ids.Runs = changed.Runs;
        _window.Release(changed.Indexed);
        _excess = Math.Clamp(_window.Held - _window.Capacity, 0, _excess);
    }

    /// <summary>Changes the capacity of the window. It keeps more until the index has them.</summary>
    public void Resize(int capacity)
    {
        _excess = Math.Max(0, Math.Min(_window.Held, _window.Capacity + _excess) - capacity);
        _window.Resize(capacity);
    }

    /// <summary>If the window is full of commands that the index lacks, names the older ones. Half a window is left, so a book whose
    /// commands expire within it needs no runs.</summary>
    public void Plan(UnindexedRequest request)
    {
        var before = _window.Added - _window.Capacity / 2;
        var due = _window.Held < _window.Capacity ? null
            : new Unindexed(_window.LocationOf(_window.Oldest), _window.LocationOf(before - 1), before);
        context.Outbox.ReplyWhenDurable(request, due);
    }

    private CommandLoad Load(Request request, CommandId id, long causedAt)
    {
        var load = _loads[request] = new CommandLoad(request, id, causedAt, _window.Added);
        context.Outbox.Load(load);
        return load;
    }

    private IdCheck Collect(WriteRequest request)
    {
        var load = _loads[request];
        if (load.Result is not { } result)
            return IdCheck.Pending;
        _loads.Remove(request);
        request.CheckedAt = load.CheckedAt;
        if (result.Error is { } error)
            context.Outbox.Fail(request, error);
        else if (result.Found is { } found)
            context.Outbox.Reply(RecordAnswers.For(request, found.Outcome, found.Header, context.Model, result.IsElsewhere));
        return result is { Error: null, Found: null } ? IdCheck.New : IdCheck.Answered;
    }
}
