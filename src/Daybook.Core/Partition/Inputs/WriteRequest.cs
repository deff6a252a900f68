using Daybook.Core.Common;
using Daybook.Core.Log;
using Daybook.Core.Model;

namespace Daybook.Core.Partition;

/// <summary>A command or an append.</summary>
internal abstract class WriteRequest(CommandId id, CommandOptions options) : Request<Outcome>
{
    /// <summary>How many timer events may follow the expected version.</summary>
    private int _timerEvents;

    private Extras? _extras;

    /// <inheritdoc cref="CommandWait"/>
    public CommandWait Wait;

    /// <summary>The answer to a request that <see cref="DefersConflict"/>. Nothing was recorded.</summary>
    public static Outcome Deferred { get; } = new Outcome.Conflict(default, default, default);

    public CommandId Id { get; } = id;

    public CommandOptions Options { get; } = options;

    /// <summary>The first aggregate named; the only one of most commands.</summary>
    public abstract Target First { get; }

    /// <summary>All aggregates that are locked for it, when there are several: those named, then those that its events belong to by their
    /// tags. Null for one.</summary>
    public Target[]? All { get; protected set; }

    /// <summary>How many aggregates it names.</summary>
    public int Named
    {
        get
        {
            var named = All?.Length ?? 1;
            while (All is not null && All[named - 1].IsTag)
                named--;
            return named;
        }
    }

    /// <summary>Whether its states may have changed, so that it cannot be decided again under the same locks.</summary>
    public bool MustRestart => Widened is { MustRestart: true };

    /// <summary>How many of its attempts have ended with <see cref="MustRestart"/>.</summary>
    public byte Refolds { get; set; }

    /// <summary>How many of its attempts have ended because a further stream was not free.</summary>
    public int Restarts { get => _extras?.Restarts ?? 0; set => (_extras ??= new()).Restarts = value; }

    /// <summary>Whether its handler has <see cref="CommandBinding.Lookups"/>.</summary>
    public bool HasLookups { get; protected init; }

    /// <summary>The version that the sender expects of the only aggregate.</summary>
    public virtual ExpectedVersion Expected => Options.ExpectedVersion;

    /// <summary>False when the decision does not look at states, so none needs to be loaded.</summary>
    public virtual bool NeedsState => true;

    /// <summary>What its handler returned beside the events, as an <see cref="EventData"/>; null for nothing.</summary>
    public virtual object? Result => null;

    /// <summary>The command; null for an append.</summary>
    public virtual object? Command => null;

    /// <summary>Its handler; null for an append.</summary>
    public virtual CommandBinding? Binding => null;

    /// <summary>Whether it names aggregates by keys that the two namings may spell differently.</summary>
    public bool HasTwoSpellings { get; protected init; }

    /// <summary>Whether it was answered from the record of an earlier attempt.</summary>
    public bool IsRetry { get; set; }

    /// <summary>No command before this number of the window has its id. Only <see cref="CommandHistory"/> reads it.</summary>
    public long CheckedAt { get; set; }

    /// <summary>The last <see cref="IdDirectory.Version"/> in which no run of another partition had its id.</summary>
    public int DirectoryVersion { get; set; }

    /// <summary>Whether it may be recorded only with a <see cref="Clearance"/>.</summary>
    public bool NeedsClearance { get; set; }

    /// <summary>That of its latest search in other partitions, until it has its reply.</summary>
    public IdClearance? Clearance { get => _extras?.Clearance; set => ExtrasFor(value)?.Clearance = value; }

    /// <summary>Its receipt as the <see cref="IValueTransform"/> prepared it for this attempt; null if it has not.</summary>
    public string? SealedReceipt { get => _extras?.SealedReceipt; set => ExtrasFor(value)?.SealedReceipt = value; }

    /// <summary>The <see cref="CandidatesHeader"/> of its last decision; null for none.</summary>
    public string? TimerCandidates { get => _extras?.TimerCandidates; set => ExtrasFor(value)?.TimerCandidates = value; }

    /// <summary>Null unless a decision has needed pending timers. It outlasts an attempt.</summary>
    public LoadedTimers? LoadedTimers { get => _extras?.LoadedTimers; set => ExtrasFor(value)?.LoadedTimers = value; }

    /// <summary>Null unless the current attempt has added aggregates.</summary>
    public Widening? Widened { get => _extras?.Widening; private set => ExtrasFor(value)?.Widening = value; }

    /// <summary>How far back its id is looked for among the permanent ones (<see cref="CommandOptions.CausedAt"/>).</summary>
    public virtual long CausedAt => Options.CausedAt;

    /// <summary>Whether it is answered with <see cref="Deferred"/> if its stream is past the expected version.</summary>
    public bool DefersConflict { get; set; }

    /// <summary>Whether the only aggregate is at a version that the sender expects.</summary>
    public bool Allows(long version) => Expected.Allows(new StreamVersion(version - _timerEvents));

    /// <summary>A copy of a deferred request, for which a number of timer events may follow the expected version.</summary>
    public WriteRequest Again(int timerEvents)
    {
        var copy = (WriteRequest)Copy();
        (copy.DefersConflict, copy._timerEvents) = (false, timerEvents);
        return copy;
    }

    /// <summary>The aggregates that it names, under a naming.</summary>
    public virtual Target[] TargetsUnder(KeyNaming naming) => [First];

    /// <summary>Replaces the aggregates that it names by other spellings of them. A partition must not have taken it yet.</summary>
    public virtual void Respell(Target[] targets) => throw new InvalidOperationException(
        $"'{Name}' does not identify its stream by a key.");

    /// <summary>Has more aggregates locked for it, when it is decided again.</summary>
    /// <param name="missing">The aggregates to add.</param>
    /// <param name="needed">All that its last decision needs.</param>
    /// <param name="mustRestart">See <see cref="MustRestart"/>.</param>
    public Widening Extend(List<Target> missing, HashSet<StreamId> needed, bool mustRestart)
    {
        var initial = Widened?.Initial ?? All?.Length ?? 1;
        All = [.. All ?? [First], .. missing];
        foreach (ref var added in All.AsSpan(^missing.Count))
            added = added with { Required = false, IsTag = true };
        return Widened = Widening.Of(All, initial, needed, (Widened?.Rounds ?? 0) + 1, mustRestart);
    }

    /// <summary>Drops what an earlier attempt has left behind. The request must hold no locks.</summary>
    public void BeginAttempt()
    {
        (All, Widened, Wait.IsDecided, SealedReceipt) = (Widened?.Inherited ?? All, null, false, null);
        if (HasLookups && Expected.IsAny)
            All ??= [First]; // a transaction from the start, so that it can join a batch
    }

    /// <summary>Has only those locked that it names.</summary>
    public void Shrink() => (All, Widened) = (Named == 1 ? null : All![..Named], null);

    /// <summary>Calls the pure handler.</summary>
    public abstract Decision Decide(ReadOnlySpan<StreamState> states, CommandContext context);

    /// <summary>The same for a handler that <see cref="HasLookups"/>.</summary>
    /// <returns>Null if a lookup has ended the call.</returns>
    public virtual Decision? Decide(ReadOnlySpan<StreamState> states, CommandContext context, AggregateLookup lookup) =>
        Decide(states, context);

    /// <summary>Its handler did not return in time, and was left behind.</summary>
    public virtual void HasHung()
    {
    }

    /// <summary>Distinguishes it from another command under the same id.</summary>
    public abstract ulong Fingerprint { get; }

    /// <summary>What it is called in errors.</summary>
    public abstract string Name { get; }

    protected override RequestClass Class => RequestClass.Application;

    /// <summary>The error for events that cannot be recorded.</summary>
    public virtual DaybookException Unrecordable(DaybookException why) =>
        new(ErrorCode.HandlerFailed, $"The decision of the handler of '{Name}' cannot be recorded: {why.Message}", why);

    /// <summary>Writes what another process makes the same request of. A partition must not have taken it yet.</summary>
    /// <exception cref="DaybookException">It has no stored form (<see cref="ErrorCode.InvalidArgument"/>).</exception>
    public abstract void Write(RecordEncoder encoder, EventCodec codec);

    /// <summary>The header as it is recorded, after the <see cref="IValueTransform"/>.</summary>
    /// <param name="timeTicks">When it was decided.</param>
    /// <param name="result">See <see cref="Verdict.RecordedResult"/>.</param>
    public CommandHeader Header(long timeTicks, object? result = null) =>
        new(Id, timeTicks, RecordedOptions, Fingerprint) { Result = result };

    /// <summary>The options as they are recorded, after the <see cref="IValueTransform"/>.</summary>
    public CommandOptions RecordedOptions =>
        TimerCandidates is { } candidates ? SealedOptions.With(CandidatesHeader.Name, candidates) : SealedOptions;

    private CommandOptions SealedOptions =>
        Options.Headers is not null && Command is { } command && First.Model.Codec is { Transforms: true } codec
            ? codec.Transform.ToRecord(command, Options)
            : Options;

    private Extras? ExtrasFor(object? value) => value is null ? _extras : _extras ??= new();

    /// <summary>What few requests have, so that the others stay small.</summary>
    private sealed class Extras
    {
        public Widening? Widening { get; set; }

        public int Restarts { get; set; }

        public IdClearance? Clearance { get; set; }

        public string? SealedReceipt { get; set; }

        public string? TimerCandidates { get; set; }

        public LoadedTimers? LoadedTimers { get; set; }
    }
}
