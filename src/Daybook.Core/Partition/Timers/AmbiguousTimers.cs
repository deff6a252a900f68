using System.Runtime.InteropServices;
using Daybook.Core.Model;

namespace Daybook.Core.Partition;

/// <summary>
/// Earlier releases stored a timer whose key could mean two aggregates in either of them. This lets a decision cancel or replace such a
/// timer through the other one, by adding an ordinary cancellation to its holder. See docs/design/timers.md.
/// </summary>
/// <param name="pending">Reads the timers.</param>
/// <param name="request">The command.</param>
/// <param name="targets">The aggregates that are locked.</param>
/// <param name="states">Their states.</param>
internal sealed class AmbiguousTimers(IPendingTimers pending, WriteRequest request, Target[] targets, StreamState[] states)
{
    private readonly List<Link> _links = [];

    /// <summary>The decision's last event for each timer.</summary>
    private readonly Dictionary<(int Target, string Name), object> _decided = [];

    /// <summary>The <see cref="AggregateModel.Twins"/> that must be locked although the command does not name them.</summary>
    public HashSet<StreamId> Twins { get; } = [];

    /// <summary>The timer that an event sets or cancels; null for other events.</summary>
    public static string? NameOf(object @event) => (@event as ScheduledCommand)?.Name ?? (@event as CancelledCommand)?.Name;

    /// <param name="routed">The events of the decision; receives the cancellations.</param>
    /// <param name="missing">Is empty, and receives the aggregates that must be locked first.</param>
    /// <exception cref="LoadNeededException">Timers must be read first.</exception>
    public void Resolve(List<RoutedEvent> routed, List<Target> missing)
    {
        foreach (var each in routed)
        {
            if (NameOf(each.Event) is not { } name)
                continue;
            _decided[(each.Target, name)] = each.Event;
            LinkTwins(each, name, missing);
        }
        if (missing.Count > 0)
            return;
        var loaded = Load();
        foreach (var link in _links)
            Follow(link, loaded, routed);
        routed.Sort();
    }

    private void LinkTwins(RoutedEvent timer, string name, List<Target> missing)
    {
        var holder = targets[timer.Target].Model;
        if (timer.Event is ScheduledCommand && holder.Twins.Count > 0)
            request.TimerCandidates = CandidatesHeader.Add(request.TimerCandidates, holder, holder, name);
        foreach (var model in holder.Twins)
        {
            if (TwinOf(targets[timer.Target], model) is not { } twin)
                continue;
            var other = Target.IndexOf(twin.Stream, targets);
            if (other < 0 || targets[other].IsTag)
                Twins.Add(twin.Stream);
            if (other < 0 && Target.IndexOf(twin.Stream, CollectionsMarshal.AsSpan(missing)) < 0)
                missing.Add(twin);
            if (other >= 0)
                _links.Add(new(timer, name, other, TakesBoth: request.Binding!.AreTwins(holder, model)));
        }
    }

    private static Target? TwinOf(Target target, AggregateModel model)
    {
        try
        {
            var twin = new Target(model.StreamOf(target.Key.ToString()), model, Required: false) { Naming = target.Naming, IsTwin = true };
            return twin.In(model.Codec.Reserved.ScopeOf(target.Stream));
        }
        catch (DaybookException e) when (e.Code == ErrorCode.InvalidArgument)
        {
            return null; // no aggregate of that category can have this key
        }
    }

    private LoadedTimers Load()
    {
        List<(Target, string, long)> wanted = [];
        foreach (var link in _links.Where(link => states[link.Other].Version > 0 && !_decided.ContainsKey((link.Other, link.Name))))
        {
            wanted.Add((targets[link.Other], link.Name, states[link.Other].Version));
            wanted.Add((targets[link.Timer.Target], link.Name, states[link.Timer.Target].Version));
        }
        var loaded = request.LoadedTimers ??= new(pending);
        loaded.Require(wanted);
        return loaded;
    }

    private void Follow(Link link, LoadedTimers loaded, List<RoutedEvent> routed)
    {
        var addressed = targets[link.Timer.Target];
        var other = targets[link.Other];
        var isDecided = _decided.TryGetValue((link.Other, link.Name), out var decided);
        var found = isDecided ? default : loaded.Of(other.Stream, link.Name);
        var isReached = CandidatesHeader.Has(found.Candidates, other.Model, addressed.Model, link.Name)
            || (link.TakesBoth && IsUnmarked(found, other.Model, link.Name));
        var isHeld = found.Command is not null || decided is ScheduledCommand;
        if (!isDecided && MayHaveMoved(link, loaded))
        {
            isReached = true;
            isHeld = false;
            Cancel(link, routed);
        }
        else if (isHeld && isReached)
        {
            isHeld = isDecided || loaded.Of(addressed.Stream, link.Name).Command is not null || SendsAnother(link.Timer.Event, found);
            pending.Report(request.Name, addressed.Model, other.Model, isKept: isHeld);
            if (!isHeld)
                Cancel(link, routed);
        }

        // A replacement stays within reach of the aggregate that held the timer.
        if (!isHeld && isReached && link.Timer.Event is ScheduledCommand)
            request.TimerCandidates = CandidatesHeader.Add(request.TimerCandidates, addressed.Model, other.Model, link.Name);
    }

    private void Cancel(Link link, List<RoutedEvent> routed)
    {
        var cancelled = new CancelledCommand(link.Name);
        _decided[(link.Other, link.Name)] = cancelled;
        routed.Add(new(link.Other, link.Timer.Order, cancelled));
    }

    /// <summary>Whether the answers are outdated, and show one timer that concurrent commands may have moved to the other aggregate.
    /// Separate timers never name each other as candidates.</summary>
    private bool MayHaveMoved(Link link, LoadedTimers loaded)
    {
        var addressed = targets[link.Timer.Target];
        var other = targets[link.Other];
        var own = loaded.Of(addressed.Stream, link.Name);
        var found = loaded.Of(other.Stream, link.Name);
        var isCurrent = own.Version == states[link.Timer.Target].Version && found.Version == states[link.Other].Version;
        if (isCurrent || states[link.Other].State is null)
            return false;
        var namesOther = CandidatesHeader.Has(own.Candidates, addressed.Model, other.Model, link.Name);
        return found.Command is null
            ? namesOther || (link.TakesBoth && IsUnmarked(own, addressed.Model, link.Name))
            : namesOther && CandidatesHeader.Has(found.Candidates, other.Model, addressed.Model, link.Name);
    }

    /// <summary>Whether an earlier release has set the timer without recording if its key was ambiguous.</summary>
    private static bool IsUnmarked(FoundTimer timer, AggregateModel holder, string name) =>
        timer.Command is not null && !CandidatesHeader.Has(timer.Candidates, holder, holder, name);

    /// <summary>A program of 0.5.0 can give each aggregate its own timer under one name, and must lose neither.</summary>
    private static bool SendsAnother(object @event, FoundTimer found) =>
        @event is ScheduledCommand { Command: { } command } && CommandNames.FullNameOf(command.GetType()) != found.Command;

    /// <summary>Another aggregate that may hold the timer of an event.</summary>
    /// <param name="Timer">The event.</param>
    /// <param name="Name">The name of its timer.</param>
    /// <param name="Other">The index of the aggregate.</param>
    /// <param name="TakesBoth">Whether the handler names both by one key, as the one that set an unmarked timer may have done.</param>
    private readonly record struct Link(RoutedEvent Timer, string Name, int Other, bool TakesBoth);
}
