using Daybook.Core.Log;

namespace Daybook.Core.Partition;

/// <summary>The milestones in an owner's table and runs. The table is asked first, so a flush in between hides nothing.</summary>
/// <param name="worker">Has the runs.</param>
/// <param name="post">Gives the owner a request.</param>
internal sealed class OwnerMilestones(HeadWorker worker, Action<Request> post) : IMilestones
{
    /// <summary>A survey of this many events is stored at once. Shorter ones wait for the next flush, so that they share a run.</summary>
    private const int LongStream = 10_000;

    public async ValueTask<IReadOnlyList<Milestone>?> NearAsync(string stream, long time, CancellationToken cancellationToken)
    {
        var request = new MilestonesRequest(stream);
        post(request);
        var noted = await request.AnswerAsync(cancellationToken).ConfigureAwait(false);
        var recent = Milestone.Complete(noted, noted.Exists(each => each.IsPartial)
            ? (await worker.FindAsync([stream], cancellationToken).ConfigureAwait(false))[0]
            : default);
        if (recent is not [var oldest, ..] || oldest.Latest > time)
            recent.AddRange(await worker.ReadAsync(0, (runs, _, token) => runs.MilestonesAsync(stream, time, token), cancellationToken)
                .ConfigureAwait(false));
        return recent;
    }

    public async ValueTask KeepAsync(string stream, StreamSurvey survey, CancellationToken cancellationToken)
    {
        var request = new ReadRequest(new StreamId(stream), null) { Survey = survey };
        post(request);
        if ((await request.AnswerAsync(cancellationToken).ConfigureAwait(false)).Version >= LongStream)
            await worker.TryFlushAsync().WaitAsync(cancellationToken).ConfigureAwait(false);
    }
}

/// <summary>Asks for the milestones of a stream that no run has yet, newest first. Answered once they are durable.</summary>
internal sealed class MilestonesRequest(string stream) : Request<List<Milestone>>
{
    public string Stream => stream;
}
