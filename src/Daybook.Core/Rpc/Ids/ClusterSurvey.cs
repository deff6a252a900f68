using Daybook.Core.Partition;
using Daybook.Scheduling;

namespace Daybook.Core.Rpc;

/// <summary>Asks every process that owns partitions about command ids. The ids that are waiting share a round, which takes one request
/// for each process, however many partitions it has.</summary>
[Unsupervised("The commit path: each result or error goes to the commands that wait for it.")]
internal sealed class ClusterSurvey(IdDirectory directory, RemotePartitions remote, Scheduler scheduler)
{
    /// <summary>More than one, so that a lost response does not delay all later commands.</summary>
    private const int MaxRounds = 4;

    /// <summary>How many partitions are asked at once while it is not known which of them share a process.</summary>
    private const int MaxGuesses = 8;

    private readonly Lock _lock = new();
    private List<(IdQuery Query, Promise<PartitionId[]> Result)> _waiting = [];
    private int _rounds;

    /// <summary>One partition of each other process, as of the last round.</summary>
    private volatile PartitionId[] _contacts = [];

    /// <summary>The partitions that may have an id.</summary>
    /// <exception cref="DaybookException">A partition had no owner that responded within the request timeout.</exception>
    public Task<PartitionId[]> AskAsync(IdQuery query)
    {
        var result = new Promise<PartitionId[]>(scheduler);
        lock (_lock)
        {
            _waiting.Add((query, result));
            if (_waiting.Count > 1 || _rounds == MaxRounds)
                return result.Task;
            _rounds++;
        }
        _ = RunAsync();
        return result.Task;
    }

    /// <summary>Whether the owners of all partitions claim their ids.</summary>
    /// <inheritdoc cref="AskAsync" path="/exception"/>
    public async Task<bool> AllClaimAsync(CancellationToken cancellationToken) =>
        (await SurveyAsync([], cancellationToken).ConfigureAwait(false)).IsClaiming;

    private async Task RunAsync()
    {
        await scheduler.YieldUntilIdleAsync().ConfigureAwait(false);
        while (TakeWaiting() is { } round)
        {
            try
            {
                var survey = await SurveyAsync([.. round.Select(each => each.Query)], CancellationToken.None).ConfigureAwait(false);
                var hits = survey.Hits.ToLookup(hit => hit.Query, hit => hit.Partition);
                for (var i = 0; i < round.Count; i++)
                    round[i].Result.TrySetResult(hits.Contains(i) ? [.. hits[i].Distinct().Order()] : []);
            }
            catch (Exception e)
            {
                round.ForEach(each => each.Result.TrySetException(e));
            }
        }
    }

    private List<(IdQuery Query, Promise<PartitionId[]> Result)>? TakeWaiting()
    {
        lock (_lock)
        {
            if (_waiting.Count > 0)
                return Interlocked.Exchange(ref _waiting, []);
            _rounds--;
            return null;
        }
    }

    /// <summary>Joins the responses of all processes that own partitions.</summary>
    private async Task<IdSurvey> SurveyAsync(IdQuery[] queries, CancellationToken cancellationToken)
    {
        var own = directory.Survey(queries, revokes: false);
        var missing = directory.Map.All.Except(own.Covered).ToHashSet();
        var contacts = new List<PartitionId>();
        var allClaim = own.IsClaiming;
        while (missing.Count > 0)
        {
            var asked = Array.FindAll(_contacts, missing.Contains) is [_, ..] known ? known : [.. missing.Take(MaxGuesses)];
            var surveys = await Task.WhenAll(
                asked.Select(each => remote.QueryAsync(new IdSurveyRpc(each, queries, own.IsClaiming), cancellationToken).AsTask()))
                .ConfigureAwait(false);
            foreach (var (partition, survey) in asked.Zip(surveys))
            {
                if (missing.Contains(partition))
                    contacts.Add(partition);
                missing.ExceptWith(survey.Covered);
                own.Hits.AddRange(survey.Hits);
                allClaim &= survey.IsClaiming;
            }
        }
        _contacts = [.. contacts];
        return own with { IsClaiming = allClaim };
    }
}
