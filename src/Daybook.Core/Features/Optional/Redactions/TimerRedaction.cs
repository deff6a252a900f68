using System.Security.Cryptography;

namespace Daybook.Core.Features;

/// <summary>Replaces the old values in the timer table's copies of commands. The table follows events only, so each change is one.
/// </summary>
internal sealed class TimerRedaction(RedactionScope scope)
{
    private static readonly TimeSpan s_patience = TimeSpan.FromSeconds(30);

    private readonly CommandRedaction _commands = new(scope);

    private RemovalContext Context => scope.Context;

    public async ValueTask RunAsync(CancellationToken cancellationToken)
    {
        if (Context.Host.Sink is not { } sink)
            return;
        await CatchUpAsync(cancellationToken).ConfigureAwait(false);
        var queue = new TimerQueue(sink().ReadModel(new TimerTable()), Context.Partition);
        await foreach (var page in queue.PagesAsync(cancellationToken).ConfigureAwait(false))
        {
            foreach (var changed in await scope.LoadedAsync(() => ChangesIn(page), cancellationToken).ConfigureAwait(false))
            {
                var name = $"{scope.Plan.Old.Salt}/{changed.Command.Id}/{Convert.ToHexString(SHA256.HashData(changed.Command.Body))}";
                await Context.RecordAsync(changed, name, cancellationToken).ConfigureAwait(false);
            }
        }
        await CatchUpAsync(cancellationToken).ConfigureAwait(false);
    }

    private List<TimerRedacted> ChangesIn(List<TimerRow> rows) =>
    [
        .. from row in rows
           let command = _commands.Redact(row.Command!, row.Version)
           where command is not null
           select new TimerRedacted(row.Ended, command),
    ];

    private async ValueTask CatchUpAsync(CancellationToken cancellationToken)
    {
        if (Context.Owner.Feed.Head is not { Value: > 0 } head)
            return;
        using var late = new CancellationTokenSource(s_patience, Context.Host.Time);
        using var waiting = CancellationTokenSource.CreateLinkedTokenSource(late.Token, cancellationToken);
        try
        {
            await Context.Host.Local.ProjectedAsync(TimerTable.Name, new Position(Context.Partition, head.Plus(-1)), waiting.Token)
                .ConfigureAwait(false);
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            throw new DaybookException(ErrorCode.Unavailable, $"The read model '{TimerTable.Name}' has not caught up.");
        }
    }
}
