using Daybook.Core.Features;
using Daybook.Core.Rpc;

namespace Daybook;

/// <summary>
/// Waits until nothing more happens in a book without a new command or the passing of time. Reactions and timers finish only after their
/// commands are recorded, so the book has settled when two rounds in a row find nothing pending and the same end of each journal.
/// </summary>
internal sealed class BookSettling(ITenantHost host)
{
    private static readonly TimeSpan s_pause = TimeSpan.FromMilliseconds(5);
    private static readonly TimeSpan s_longWait = TimeSpan.FromSeconds(5);

    private string _pending = "A partition has not responded: it has an open transaction, or its read models are not open or hang.";

    /// <exception cref="DaybookException">A projection or reaction is parked, or the book is closed.</exception>
    /// <exception cref="TimeoutException">The message says what has not finished.</exception>
    public async Task WaitAsync(TimeSpan timeout, CancellationToken cancellationToken)
    {
        using var late = new CancellationTokenSource(timeout, TimeProvider.System);
        using var ending = CancellationTokenSource.CreateLinkedTokenSource(late.Token, cancellationToken);
        try
        {
            await RepeatAsync(ending.Token).ConfigureAwait(false);
        }
        catch (OperationCanceledException)
        {
            cancellationToken.ThrowIfCancellationRequested();
            throw new TimeoutException($"The book did not settle within {timeout}. {_pending}");
        }
        catch (DaybookException e)
        {
            throw new DaybookException(e.Code, $"The book cannot settle. {e.Message}", e);
        }
    }

    private async Task RepeatAsync(CancellationToken cancellationToken)
    {
        var began = TimeProvider.System.GetTimestamp();
        for (SettledPartition[] before = []; ;)
        {
            cancellationToken.ThrowIfCancellationRequested();
            var partitions = await host.PartitionsAsync(cancellationToken).ConfigureAwait(false);
            var now = await Task.WhenAll(partitions.Map.All.Select(partition => AskAsync(partitions, partition, cancellationToken)))
                .ConfigureAwait(false);
            var pending = string.Join(' ', now.Select(each => each.Pending).Where(text => text.Length > 0).Distinct());
            if (pending.Length == 0 && now.SequenceEqual(before))
                return;
            _pending = pending.Length > 0 ? pending : "Commands keep arriving, from clients or from reactions that trigger each other.";
            // An owner waits for its consumers and timers before it responds. Only an error, such as a missing owner, returns at once.
            if (pending.Length > 0)
                await PauseAsync(TimeProvider.System.GetElapsedTime(began), now.SequenceEqual(before), cancellationToken)
                    .ConfigureAwait(false);
            before = now;
        }
    }

    /// <summary>Each round starts and cancels a wait for every consumer and partition, which would slow a long catch-up.</summary>
    private static Task PauseAsync(TimeSpan waited, bool isUnchanged, CancellationToken cancellationToken)
    {
        var pause = waited > s_longWait ? new[] { waited / 20, s_longWait }.Min() : isUnchanged ? s_pause : TimeSpan.Zero;
        return Task.Delay(pause, TimeProvider.System, cancellationToken);
    }

    private static async Task<SettledPartition> AskAsync(
        IPartitionClient partitions, PartitionId partition, CancellationToken cancellationToken)
    {
        try
        {
            return await partitions.QueryAsync(new SettledQuery(partition), cancellationToken).ConfigureAwait(false);
        }
        catch (DaybookException e) when (e.IsTransient)
        {
            return new SettledPartition(default, e.Message);
        }
    }
}
