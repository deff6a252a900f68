using Daybook.Core.Partition;
using Daybook.Projections;

namespace Daybook.Reactions;

/// <summary>The batches of a reaction. It can be rewound, and in order it runs by command, where an outlet runs by record.</summary>
internal sealed class ReactionBatches : EffectBatches
{
    private CommandTurns? _commands;
    private RewindableRun? _rewindable;

    public ReactionBatches(RunnerSetup setup, RegisteredReaction reaction)
        : base(setup, reaction)
    {
        if (Journals is not null && reaction.InOrder)
            Audience = Audience.InOrderOf(Journals.Map.Count);
    }

    public override async ValueTask<RunnerInput> StartAsync(CancellationToken stop)
    {
        var started = await base.StartAsync(stop).ConfigureAwait(false);
        if (Setup.Pause is null && Turns is { Requests: null } && Journals!.Map.Count > 1 && Feed is PartitionFeed owned)
        {
            Turns.Requests = new BranchRequests(Run, new CommitSearch(Run, owned, Journals));
            _commands = new CommandTurns(Run, owned, Turns, this, new EarlyBranches(Run, this, (ReactionWindow)Effect));
        }
        return started;
    }

    public override async ValueTask EndAsync()
    {
        if (_rewindable is not null)
            await _rewindable.EndAsync().ConfigureAwait(false);
        await base.EndAsync().ConfigureAwait(false);
    }

    /// <summary>The events of a record that was not handed over. It parks at one that cannot be decoded.</summary>
    public async ValueTask<List<ProjectedEvent>> ReadRecordAsync(JournalOffset offset, CancellationToken stop)
    {
        if (offset < Last.Next && Last.Poison is null)
            return Last.Events[BatchDecoder.CountBefore(Last.Events, offset)..BatchDecoder.CountBefore(Last.Events, offset.Plus(1))];
        var skipped = new HashSet<(StreamId, StreamVersion)>();
        while (true)
        {
            var decoded = await FetchRecordAsync(offset, each => skipped.Contains((each.Stream, each.Version)), stop).ConfigureAwait(false);
            if (decoded.Poison is null)
            {
                if (Run.Failures.Clear(_commands!, offset.Plus(1)))
                    Run.Changed();
                return decoded.Events;
            }
            var failure = Run.Failures.Add(_commands!, decoded.Poison, offset);
            if (await Run.Failures.WaitAsync(failure).ConfigureAwait(false) == Resumption.Skipped)
                skipped.Add((failure.Recorded!.Stream, failure.Recorded.Version));
        }
    }

    protected override ValueTask TakeAsync(JournalOffset until, CancellationToken stop) =>
        _commands?.TakeAsync(Last.Events, until, stop) ?? base.TakeAsync(until, stop);

    protected override void NoteClaimed()
    {
        if (Run.Effect.InBook is not null && Feed is PartitionFeed owned && Journals is not null)
            (_rewindable ??= new(Run, owned, Journals, Audience, Setup.Pause is not null)).Begin();
    }
}
