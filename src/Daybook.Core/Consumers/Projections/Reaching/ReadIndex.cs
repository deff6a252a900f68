using Daybook.Coordination;
using Daybook.Core.Log;
using Daybook.Core.Partition;
using Daybook.Core.Rpc;
using Daybook.Scheduling;

namespace Daybook.Projections;

/// <summary>Finds out how far the book is committed, as Raft's ReadIndex does. Each process has one. Thread-safe.</summary>
internal sealed class ReadIndex
{
    private readonly RemotePartitions? _remote;
    private readonly SharedRequest<Position[]> _rounds;
    private readonly SharedRequest<Position[]> _roundsWithParticipants;

    /// <param name="owners">Reaches the owners.</param>
    /// <param name="scheduler">Resumes the callers.</param>
    public ReadIndex(IPartitionClient owners, Scheduler scheduler)
    {
        Owners = owners;
        Router = (owners as RoutedPartitions)?.Router ?? (owners as LocalPartitionClient)?.Router;
        _remote = (owners as RoutedPartitions)?.Remote ?? owners as RemotePartitions;
        _rounds = new((_, token) => RoundAsync(awaitsParticipants: false, token), scheduler);
        _roundsWithParticipants = new((_, token) => RoundAsync(awaitsParticipants: true, token), scheduler);
    }

    public IPartitionClient Owners { get; }

    public PartitionMap Map => Owners.Map;

    /// <summary>The partitions of this process; null in a client.</summary>
    public PartitionRouter? Router { get; }

    /// <summary>Whether this process can reach the partitions of others.</summary>
    public bool HasNetwork => _remote is not null;

    /// <summary>Whether all owners know <see cref="EndsRpc"/> and <see cref="ReachRpc"/>.</summary>
    public bool IsAtNewestLevel => _remote is null || _remote.Level() >= BookLevels.V07;

    /// <summary>Turns a target into the positions that a build must reach.</summary>
    /// <param name="target">The target.</param>
    /// <param name="isByCommand">Whether the build shows a whole command as soon as it has passed its outcome.</param>
    /// <param name="cancellationToken">Stops waiting.</param>
    public async ValueTask<BuildTarget> ResolveAsync(BuildTarget target, bool isByCommand, CancellationToken cancellationToken)
    {
        if (target.Kind == TargetKind.Now)
        {
            var ends = await NextAsync(!isByCommand, cancellationToken).ConfigureAwait(false);
            return target with { Kind = TargetKind.Ends, Positions = ends };
        }
        if (target.Kind != TargetKind.Commands)
            return target;
        var positions = isByCommand
            ? target.Positions
            : await AllPositionsOfAsync(target.Positions, cancellationToken).ConfigureAwait(false);
        return target with { Kind = TargetKind.Records, Positions = positions };
    }

    /// <summary>Returns the last record of each partition, from a round that begins after this call.</summary>
    /// <param name="awaitsParticipants">Whether to include the commit records of participants, which follow the reply.</param>
    /// <param name="cancellationToken">Stops waiting.</param>
    /// <exception cref="DaybookException">A transient error if a partition has no owner with a valid lease.</exception>
    public ValueTask<Position[]> NextAsync(bool awaitsParticipants, CancellationToken cancellationToken)
    {
        if (awaitsParticipants && Map.Count > 1)
            return _roundsWithParticipants.AskAsync([], cancellationToken);
        return TryReadOwn() is { } own ? new(own) : _rounds.AskAsync([], cancellationToken);
    }

    /// <summary>The same as the offsets after those records, without waiting for participants.</summary>
    public async ValueTask<JournalOffset[]> EndsAsync(CancellationToken cancellationToken) =>
        Array.ConvertAll(await NextAsync(awaitsParticipants: false, cancellationToken).ConfigureAwait(false), last => last.Offset.Plus(1));

    /// <summary>The coordinator's journal names the participants, and each of those knows whether it has resolved.</summary>
    public async ValueTask<IReadOnlyList<Position>> PositionsOfAsync(Position outcome, CancellationToken cancellationToken)
    {
        if (await Owners.TransactionAtAsync(outcome, cancellationToken).ConfigureAwait(false) is not { } transaction)
            return [outcome];
        var others = await Task.WhenAll(transaction.Participants.Select(async participant => new Position(
            participant, await Owners.ResolvedAsync(participant, transaction.Id, cancellationToken).ConfigureAwait(false))))
            .ConfigureAwait(false);
        return [outcome, .. others];
    }

    /// <summary>A transaction is truncated only after it has ended, so the ends of all journals cover it.</summary>
    private async Task<IReadOnlyList<Position>> AllPositionsOfAsync(IReadOnlyList<Position> outcomes, CancellationToken token)
    {
        try
        {
            var all = await Task.WhenAll(outcomes.Select(outcome => PositionsOfAsync(outcome, token).AsTask())).ConfigureAwait(false);
            return [.. all.SelectMany(positions => positions)];
        }
        catch (DaybookException e) when (e.Code == ErrorCode.Truncated)
        {
            return await NextAsync(awaitsParticipants: false, token).ConfigureAwait(false);
        }
    }

    /// <returns>Null unless this process has a valid lease for every partition.</returns>
    private Position[]? TryReadOwn()
    {
        if (Router is null)
            return null;
        var last = new Position[Router.Map.Count];
        for (var number = 0; number < last.Length; number++)
        {
            var partition = new PartitionId(number);
            if (Router.LeasedHeadOf(partition) is not { } head)
                return null;
            last[number] = new Position(partition, head.Plus(-1));
        }
        return last;
    }

    /// <summary>Asks each process once, and again for partitions that have moved, until every partition is covered.</summary>
    private async Task<Position[]> RoundAsync(bool awaitsParticipants, CancellationToken cancellationToken)
    {
        var ends = new Dictionary<PartitionId, JournalOffset>();
        while (ends.Count < Map.Count)
        {
            var asked = Map.All.Where(partition => !ends.ContainsKey(partition)).DistinctBy(GroupOf).ToList();
            var responses = await Task.WhenAll(asked.Select(partition => AskAsync(partition, awaitsParticipants, cancellationToken)))
                .ConfigureAwait(false);
            foreach (var (partition, end) in responses.SelectMany(response => response))
                ends.TryAdd(partition, end);
        }
        return [.. Map.All.Select(partition => new Position(partition, ends[partition].Plus(-1)))];
    }

    /// <summary>Partitions of one group probably have the same owner. Those of this process count as one group.</summary>
    private int GroupOf(PartitionId partition) => _remote is null || Router?.Owns(partition) == true ? int.MaxValue
        : IsAtNewestLevel ? _remote.Groups.Of(partition)
        : OwnerGroups.Alone(partition);

    private async Task<Dictionary<PartitionId, JournalOffset>> AskAsync(
        PartitionId partition, bool awaitsParticipants, CancellationToken cancellationToken)
    {
        if (IsAtNewestLevel)
        {
            var ends = await Owners.QueryAsync(new EndsRpc(partition, awaitsParticipants), cancellationToken).ConfigureAwait(false);
            _remote?.Groups.Learn(ends.Keys);
            return ends;
        }
        if (awaitsParticipants)
            await Owners.QueryAsync(new BarrierRpc(partition, prefix: ""), cancellationToken).ConfigureAwait(false);
        return new() { [partition] = (await Owners.QueryAsync(new ExtentRpc(partition), cancellationToken).ConfigureAwait(false)).End };
    }
}
