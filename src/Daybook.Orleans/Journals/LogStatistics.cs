using Orleans.EventSourcing;

namespace Daybook.Orleans.Journals;

/// <summary>What <c>JournaledGrain.GetStats</c> returns, with the counters that Orleans' own providers have.</summary>
internal sealed class LogStatistics
{
    private static readonly string[] s_calls =
    [
        "TentativeView", "ConfirmedView", "ConfirmedVersion", "Submit", "SubmitRange", "TryAppend", "TryAppendRange",
        "ConfirmSubmittedEntries", "SynchronizeNow",
    ];

    public LogConsistencyStatistics Values { get; } = new()
    {
        EventCounters = s_calls.Select(call => $"{call}Called").Append("WritebackEvents").ToDictionary(name => name, _ => 0L),
        StabilizationLatenciesInMsecs = [],
    };

    public void Called(string member) => Values.EventCounters[$"{member}Called"]++;

    public void Written(List<Submission> batch, TimeProvider time)
    {
        Values.EventCounters["WritebackEvents"]++;
        Values.StabilizationLatenciesInMsecs.AddRange(batch.SelectMany(
            submission => Enumerable.Repeat((int)time.GetElapsedTime(submission.RaisedAt).TotalMilliseconds, submission.Events.Length)));
    }
}
