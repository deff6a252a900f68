using Daybook.Core.Partition;

namespace Daybook.Core.Features;

/// <summary>The timer table's copies of commands. A cancelled or replaced timer keeps its command there until it is due. The table follows
/// events only, so each change is one.</summary>
internal sealed class QueuedTimers(RemovalHost host) : IDataPlace
{
    private const int RecordsAtOnce = 64;

    private static readonly TimeSpan s_patience = TimeSpan.FromSeconds(30);

    /// <summary>A redaction reports its timers when it searches the journal.</summary>
    public async ValueTask SurveyAsync(PartitionOwner owner, IDataSurvey survey, CancellationToken cancellationToken)
    {
        if (host.Sink is not { } sink || !survey.Editor.Scope.DeletesEvents)
            return;
        try
        {
            await CatchUpAsync(owner, cancellationToken).ConfigureAwait(false);
            var table = sink().ReadModel(new TimerTable());
            await foreach (var page in new TimerQueue(table, owner.Id).PagesAsync(cancellationToken).ConfigureAwait(false))
            {
                var ending = (await survey.Editor.EditAsync(page, cancellationToken).ConfigureAwait(false)).Select(row => row.Ended)
                    .ToHashSet();
                var named = await table.GetManyAsync([.. ending.Select(timer => TimerTable.KeyOf(timer.Timer))], cancellationToken)
                    .ConfigureAwait(false);
                foreach (var row in page.Where(row => ending.Contains(row.Ended)))
                {
                    if (named.GetValueOrDefault(TimerTable.KeyOf(row.Timer))?.Version == row.Version)
                        survey.Changes($"Timers that would send '{row.Command!.Type}'");
                }
            }
        }
        catch (DaybookException e) when (!owner.Ended.IsCancellationRequested)
        {
            survey.Remains($"The timer table could not be searched, and the removal waits for it. {e.Message}");
        }
    }

    /// <summary>Personal data in a command is encrypted, so forgetting has nothing to do here.</summary>
    public async ValueTask EditAsync(PartitionOwner owner, IDataEditor editor, CancellationToken cancellationToken)
    {
        if (host.Sink is not { } sink || editor.Scope.Kind == RemovalKind.Forgetting)
            return;
        await CatchUpAsync(owner, cancellationToken).ConfigureAwait(false);
        var context = new RemovalContext(host, owner.Id);
        var queue = new TimerQueue(sink().ReadModel(new TimerTable()), owner.Id);
        await foreach (var page in queue.PagesAsync(cancellationToken).ConfigureAwait(false))
        {
            foreach (var some in EventsOf(await editor.EditAsync(page, cancellationToken).ConfigureAwait(false)).Chunk(RecordsAtOnce))
                await Task.WhenAll(some.Select(RecordAsync)).ConfigureAwait(false);
        }
        await CatchUpAsync(owner, cancellationToken).ConfigureAwait(false); // the purge must find the rows changed

        Task RecordAsync(object change) => context.RecordAsync(change, $"{host.Scheduler.NewId():N}", cancellationToken).AsTask();
    }

    private static IEnumerable<object> EventsOf(List<TimerRow> changed) =>
    [
        .. changed.Where(row => row.Command is not null).Select(row => new TimerRedacted(row.Ended, row.Command!)),
        .. changed.Where(row => row.Command is null).Select(row => row.Ended).Order().Chunk(TimersEnded.FewTimers)
            .Select(some => new TimersEnded([.. some])),
    ];

    private async ValueTask CatchUpAsync(PartitionOwner owner, CancellationToken cancellationToken)
    {
        if (owner.Feed.Head is not { Value: > 0 } head)
            return;
        using var late = new CancellationTokenSource(s_patience, host.Time);
        using var waiting = CancellationTokenSource.CreateLinkedTokenSource(late.Token, cancellationToken);
        try
        {
            await host.Local.ProjectedAsync(TimerTable.Name, new Position(owner.Id, head.Plus(-1)), waiting.Token).ConfigureAwait(false);
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            throw new DaybookException(ErrorCode.Unavailable, $"The read model '{TimerTable.Name}' has not caught up.");
        }
    }
}
