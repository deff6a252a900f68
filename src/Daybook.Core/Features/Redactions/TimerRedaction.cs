using System.Security.Cryptography;

namespace Daybook.Core.Features;

/// <summary>Replaces the old values in the timer table's copies of commands. The table follows events only, so each change is one.
/// </summary>
internal sealed class TimerRedaction(RedactionPlan plan, RemovalContext context)
{
    private static readonly TimeSpan s_patience = TimeSpan.FromSeconds(30);

    public async ValueTask RunAsync(CancellationToken cancellationToken)
    {
        var map = context.Host.Partitions.Map;
        if (context.Host.Sink is not { } sink || !plan.Streams.Any(name => map.Of(new StreamId(name)) == context.Partition))
            return;
        await CatchUpAsync(cancellationToken).ConfigureAwait(false);
        var queue = new TimerQueue(sink().ReadModel(new TimerTable()), context.Partition);
        await foreach (var page in queue.PagesAsync(cancellationToken).ConfigureAwait(false))
        {
            foreach (var row in page)
                await RedactAsync(row.Ended, row.Command!, cancellationToken).ConfigureAwait(false);
        }
        await CatchUpAsync(cancellationToken).ConfigureAwait(false);
    }

    private async ValueTask RedactAsync(EndedTimer timer, StoredCommand command, CancellationToken cancellationToken)
    {
        if (plan.Redact(command, timer.Version) is not { } masked)
            return;
        var name = $"{plan.Old.Salt}/{command.Id}/{Convert.ToHexString(SHA256.HashData(masked))}";
        await context.RecordAsync(new TimerRedacted(timer, command with { Body = masked }), name, cancellationToken).ConfigureAwait(false);
    }

    private async ValueTask CatchUpAsync(CancellationToken cancellationToken)
    {
        if (context.Owner.Feed.Head is not { Value: > 0 } head)
            return;
        using var late = new CancellationTokenSource(s_patience, context.Host.Time);
        using var waiting = CancellationTokenSource.CreateLinkedTokenSource(late.Token, cancellationToken);
        try
        {
            await context.Host.Local.ProjectedAsync(TimerTable.Name, new Position(context.Partition, head.Plus(-1)), waiting.Token)
                .ConfigureAwait(false);
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            throw new DaybookException(ErrorCode.Unavailable, $"The read model '{TimerTable.Name}' has not caught up.");
        }
    }
}
