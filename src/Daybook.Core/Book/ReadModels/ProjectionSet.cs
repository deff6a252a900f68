using System.Collections.Concurrent;
using Daybook.Core.Log;
using Daybook.Jobs;
using Daybook.Projections;
using Daybook.Reactions;
using Daybook.Scheduling;

namespace Daybook;

/// <summary>
/// Projections that share a sink, which they may have to wait for. The feeds of partitions that are owned meanwhile are attached when the
/// sink is open.
/// </summary>
/// <param name="models">The projections and their sink.</param>
/// <param name="progress">Keeps the progress of the reactions among them in the book.</param>
internal sealed class ProjectionSet(ReadModels models, BookProgress progress)
{
    private readonly ConcurrentDictionary<PartitionId, Attachment> _attached = new();

    public ReadModels Models => models;

    /// <summary>What runs them; null while their sink is not open.</summary>
    public ProjectionHost? Host => models.Opening.Value?.Host;

    /// <inheritdoc cref="ProjectionRunnerContext.Claiming"/>
    public ClaimListener? Claiming { get; set; }

    /// <summary>What they run on now, each with the end of its ownership.</summary>
    public IEnumerable<(IEventFeed Feed, CancellationToken Ownership)> Feeds =>
        _attached.Values.Select(attachment => (attachment.Feed, attachment.Ownership));

    /// <summary>Starts every projection on a partition, now or when the sink is open. A later feed of the partition replaces it.</summary>
    [Unsupervised("The first attempt begins in this call, so that the owner's first waits find the runners. A job awaits and repeats it.")]
    public void Attach(IEventFeed feed, CancellationToken ownership)
    {
        var attachment = new Attachment(feed, PrecedesSink: Host is null, ownership);
        _attached[feed.Partition] = attachment;
        attachment.Done = AttachAsync(attachment);
        if (attachment.Done.IsCompletedSuccessfully)
            return;
        StartWhenOpen(RunnerJob.OptionsOf("consumer-start", feed.Partition, models.Plan.Options), token =>
        {
            if (attachment.Done.IsFaulted || attachment.Done.IsCanceled)
                attachment.Done = AttachAsync(attachment);
            return attachment.Done.WaitAsync(token);
        }, ownership);
    }

    /// <summary>Sets the book that the reactions send commands to, as soon as the sink is open.</summary>
    public void Bind(IReactingBook book, CancellationToken closing) => StartWhenOpen(new("reaction-binding"), async token =>
    {
        try
        {
            (await models.Opening.OpenedAsync(token).ConfigureAwait(false)).Bind(book);
        }
        catch (DaybookException e) when (e.Code == ErrorCode.Closed)
        {
            // Their plugin was removed meanwhile.
        }
    }, closing);

    /// <summary>Waits until the projections run on every partition that is owned now.</summary>
    public Task AttachedAsync() => Task.WhenAll(_attached.Values.Select(a => a.Done));

    /// <summary>Waits for the sink, and for the projections of a partition that was owned before the sink was open.</summary>
    public async ValueTask<ProjectionHost> OpenedAsync(PartitionId partition, CancellationToken cancellationToken)
    {
        var opened = await models.Opening.OpenedAsync(cancellationToken).ConfigureAwait(false);
        if (_attached.TryGetValue(partition, out var attachment) && attachment.PrecedesSink)
            await attachment.Done.WaitAsync(cancellationToken).ConfigureAwait(false);
        return opened.Host;
    }

    /// <summary>Starts a job for work that waits for the sink. Until that is open, the job is idle.</summary>
    private void StartWhenOpen(JobOptions options, Func<CancellationToken, Task> work, CancellationToken lifetime) =>
        models.Plan.Jobs!.StartOnce(options with { HasWork = () => Host is not null }, (job, token) =>
        {
            if (Host is null)
                job.Progress.Idle();
            return work(token);
        }, lifetime);

    /// <summary>The first thing that is written to a sink is written for a book, so the sink is bound to it before. An owner that appears
    /// while the book is being closed gets no projections.</summary>
    private async Task AttachAsync(Attachment attachment)
    {
        try
        {
            var opened = await models.Opening.OpenedAsync().ConfigureAwait(false);
            opened.Identify(progress, models.Reactions);
            opened.Host.Context.Claiming = (build, removals, token) => Claiming?.Invoke(build, removals, token) ?? default;
            await opened.EnterAsync(progress.Storage).ConfigureAwait(false);
            if (ReferenceEquals(_attached[attachment.Feed.Partition], attachment))
            {
                var incomplete = new IncompleteRecord(progress.Storage.Coordinator, attachment.Feed.Partition);
                await opened.Host.AttachAsync(attachment.Feed, incomplete, attachment.Ownership, CancellationToken.None)
                    .ConfigureAwait(false);
            }
        }
        catch (DaybookException e) when (e.Code == ErrorCode.Closed)
        {
        }
    }

    private sealed record Attachment(IEventFeed Feed, bool PrecedesSink, CancellationToken Ownership)
    {
        public Task Done { get; set; } = Task.CompletedTask;
    }
}
