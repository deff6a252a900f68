using Orleans.Concurrency;
using Orleans.EventSourcing;
using Orleans.Placement;

namespace Daybook.Orleans.Tests.Providers;

[GenerateSerializer]
public abstract record TallyEvent;

[GenerateSerializer]
[Alias("test.added")]
public sealed record Added([property: Id(0)] int Amount, [property: Id(1)] string Note = "") : TallyEvent;

[GenerateSerializer]
[EventType("tally.bonus", ChangesState = false)]
public sealed record Bonus([property: Id(0)] int Amount) : TallyEvent;

[GenerateSerializer]
[EventType("tally.signed", ChangesState = false)]
public sealed record Signed([property: Id(0), PersonalData] string? Name) : TallyEvent;

/// <summary>The state has no method for it.</summary>
[GenerateSerializer]
public sealed record Unapplied : TallyEvent;

/// <summary>Orleans' JSON does not store its field.</summary>
[GenerateSerializer]
public sealed record Secretive : TallyEvent
{
    [Id(0)]
    private int _secret;

    public static Secretive Of(int secret) => new() { _secret = secret };

    public int Reveal() => _secret;
}

[GenerateSerializer]
public sealed class Tally
{
    [Id(0)]
    public int Sum { get; set; }

    [Id(1)]
    public string? Signature { get; set; }

    [Id(2)]
    public Secretive? Hidden { get; set; }

    public void Apply(Added e) => (Sum, Hidden) = (Sum + e.Amount, e.Note == "hide" ? Secretive.Of(e.Amount) : Hidden);

    public void Apply(Bonus e) => Sum += e.Amount;

    public void Apply(Signed e) => Signature = e.Name;
}

/// <summary>What a grain sees at one moment.</summary>
[GenerateSerializer]
public sealed record TallyView(
    [property: Id(0)] int Sum, [property: Id(1)] int Version, [property: Id(2)] int TentativeSum, [property: Id(3)] int Unconfirmed)
{
    public static TallyView Settled(int sum, int version) => new(sum, version, sum, 0);
}

/// <summary>What one activation has done.</summary>
[GenerateSerializer]
public sealed record TallyActivation(
    [property: Id(0)] int Applied, [property: Id(1)] int Issues, [property: Id(2)] int Resolved, [property: Id(3)] int ChangedAt,
    [property: Id(4)] long Writes, [property: Id(5)] Tally State);

public interface ITallyGrain : IGrainWithStringKey
{
    /// <returns>The view before the events are confirmed.</returns>
    Task<TallyView> RaiseAsync(TallyEvent[] events, bool confirms = true);

    /// <summary>Raises events one by one, and confirms them together.</summary>
    Task RaiseEachAsync(TallyEvent[] events);

    /// <summary>Raises conditional events one by one without waiting in between.</summary>
    Task<List<bool>> TryRaiseAsync(TallyEvent[] events, bool waitsAtGate = false);

    Task<TallyView> ViewAsync(bool refreshes = false);

    Task<IReadOnlyList<TallyEvent>> EventsAsync(int from, int to);

    Task ClearAsync(TallyEvent? unconfirmed = null);

    Task<TallyActivation> ActivationAsync();

    Task DeactivateAsync();
}

/// <summary>A tally that Orleans activates twice when it is busy.</summary>
public interface ITwinTallyGrain : ITallyGrain;

public interface ISingleTallyGrain : ITallyGrain;

[Reentrant]
[PreferLocalPlacement]
[GrainType("tally")]
internal sealed class TallyGrain(Gate gate) : TallyGrainBase(gate), ISingleTallyGrain;

[StatelessWorker(2)]
internal sealed class TwinTallyGrain(Gate gate) : TallyGrainBase(gate), ITwinTallyGrain;

/// <summary>An ordinary journaled grain, which knows nothing of Daybook.</summary>
internal abstract class TallyGrainBase(Gate gate) : JournaledGrain<Tally, TallyEvent>, ITallyGrain
{
    private int _applied;
    private int _issues;
    private int _resolved;
    private int _changedAt;

    private TallyView View => new(State.Sum, Version, TentativeState.Sum, UnconfirmedEvents.Count());

    public override Task OnActivateAsync(CancellationToken cancellationToken)
    {
        EnableStatsCollection();
        return base.OnActivateAsync(cancellationToken);
    }

    public async Task<TallyView> RaiseAsync(TallyEvent[] events, bool confirms)
    {
        RaiseEvents(events);
        var view = View;
        await (confirms ? ConfirmEvents() : Task.CompletedTask);
        return view;
    }

    public Task RaiseEachAsync(TallyEvent[] events)
    {
        Array.ForEach(events, RaiseEvent);
        return ConfirmEvents();
    }

    public async Task<List<bool>> TryRaiseAsync(TallyEvent[] events, bool waitsAtGate)
    {
        await (waitsAtGate ? gate.PassAsync() : Task.CompletedTask);
        return [.. await Task.WhenAll(events.Select(RaiseConditionalEvent))];
    }

    public async Task<TallyView> ViewAsync(bool refreshes)
    {
        await (refreshes ? RefreshNow() : Task.CompletedTask);
        return View;
    }

    public Task<IReadOnlyList<TallyEvent>> EventsAsync(int from, int to) => RetrieveConfirmedEvents(from, to);

    public Task ClearAsync(TallyEvent? unconfirmed)
    {
        if (unconfirmed is not null)
            RaiseEvent(unconfirmed);
        return ClearLogAsync();
    }

    public Task<TallyActivation> ActivationAsync() =>
        Task.FromResult(new TallyActivation(_applied, _issues, _resolved, _changedAt, GetStats()!.EventCounters["WritebackEvents"], State));

    public Task DeactivateAsync()
    {
        DeactivateOnIdle();
        return Task.CompletedTask;
    }

    protected override void TransitionState(Tally state, TallyEvent @event)
    {
        _applied++;
        base.TransitionState(state, @event);
    }

    protected override void OnStateChanged() => _changedAt = Version;

    protected override void OnConnectionIssue(ConnectionIssue issue) => _issues++;

    protected override void OnConnectionIssueResolved(ConnectionIssue issue) => _resolved++;
}
