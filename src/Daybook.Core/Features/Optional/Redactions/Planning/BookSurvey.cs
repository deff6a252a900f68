using Daybook.Core.Rpc;
using Daybook.Scheduling;

namespace Daybook.Core.Features;

/// <summary>The dry run of a redaction in all partitions.</summary>
internal sealed class BookSurvey(RedactionPlan plan, IPartitionClient partitions, Scheduler scheduler, TimeProvider time)
{
    private const int AtOnce = 4, Attempts = 8;

    private static readonly Backoff s_pauses = new(TimeSpan.FromMilliseconds(20), TimeSpan.FromSeconds(1));

    private readonly Findings _findings = new();

    /// <summary>The changes that are not in the plan's streams, as sentences.</summary>
    public IEnumerable<string> Changes =>
        _findings.All.Except(ChangedHeaders).Where(each => each.IsChanged && !plan.Streams.Contains(each.Where)).Select(Describe);

    /// <summary>The events whose headers change, by stream.</summary>
    public IEnumerable<Finding> ChangedHeaders => _findings.All.Where(each => each is { IsChanged: true, Place: Place.Metadata });

    /// <summary>The places that keep an old value, as sentences.</summary>
    public IEnumerable<string> Remains => Describe(Treatment.Remains);

    /// <summary>The places that change only if the operator asks, as sentences.</summary>
    public IEnumerable<string> Doubtful => Describe(Treatment.Doubtful);

    /// <summary>How many timers of a stream change.</summary>
    public int TimersOf(string stream) => (int)_findings.All
        .Where(each => each is { IsChanged: true, Place: Place.Timer } && each.Where == stream)
        .Sum(each => each.Versions.Count + each.More);

    public async ValueTask RunAsync(CancellationToken cancellationToken)
    {
        var json = plan.ToJson();
        foreach (var some in partitions.Map.All.Chunk(AtOnce))
        {
            var found = await Task.WhenAll(some.Select(each => AskAsync(new SurveyQuery(each, json), cancellationToken)))
                .ConfigureAwait(false);
            _findings.Add(found.SelectMany(each => each));
        }
    }

    private IEnumerable<string> Describe(Treatment treatment) => _findings.All.Where(each => each.Treatment == treatment).Select(Describe);

    private string Describe(Finding finding) => plan.Old.Hide(FindingTexts.Of(finding));

    /// <summary>Another removal may restart the partition meanwhile.</summary>
    private async Task<List<Finding>> AskAsync(SurveyQuery query, CancellationToken cancellationToken)
    {
        for (var attempt = 1; ; attempt++)
        {
            try
            {
                return await partitions.QueryAsync(query, cancellationToken).ConfigureAwait(false);
            }
            catch (DaybookException e) when (e.IsTransient && attempt < Attempts)
            {
                await scheduler.DelayAsync(s_pauses.After(attempt), scheduler.RunningClock(time), cancellationToken).ConfigureAwait(false);
            }
        }
    }
}
