using System.Text.Json;
using Daybook.Core.Log;
using Daybook.Core.Rpc;
using Daybook.Scheduling;

namespace Daybook.Core.Features;

/// <summary>Checks and places orders to remove stored bytes, and follows them, from any process of a book.</summary>
/// <param name="partitions">Reaches the owners.</param>
/// <param name="scheduler">Runs the waits.</param>
/// <param name="time">Measures them.</param>
internal sealed class RemovalClient(IPartitionClient partitions, Scheduler scheduler, TimeProvider time)
{
    private const int Attempts = 8;

    private static readonly Backoff s_pauses = new(TimeSpan.FromMilliseconds(20), TimeSpan.FromSeconds(1));

    /// <summary>Asks every place about an order, and waits for the consumers of events that it deletes. It changes nothing.</summary>
    /// <param name="order">The order.</param>
    /// <param name="callers">The deliveries that may be making the call.</param>
    /// <param name="cancellationToken">Stops waiting.</param>
    /// <exception cref="DaybookException"><see cref="ErrorCode.InvalidArgument"/>: the order must not be placed.</exception>
    public async ValueTask<RemovalFindings> CheckAsync(RemovalOrder order, RemovalCaller[] callers, CancellationToken cancellationToken)
    {
        var findings = await AskAllAsync(new(order, callers), cancellationToken).ConfigureAwait(false);
        findings.Require(order.Force);
        return findings;
    }

    /// <summary>Adds what a forced order has passed over that the check before it did not find.</summary>
    public async ValueTask CheckAgainAsync(RemovalOrder order, RemovalFindings findings, CancellationToken cancellationToken)
    {
        if (!order.Force)
            return;
        var left = await AskAllAsync(new(order, []), cancellationToken).ConfigureAwait(false);
        left.Counts.Remove(ErasedErrors.Kind); // they are newer than the removal
        findings.Obstacles.AddRange(left.Unreachable().Concat(left.Removed().Select(each => $"Not removed: {each}")));
    }

    /// <summary>Stores an order. From then on it is carried out, whatever becomes of the caller.</summary>
    /// <returns>False if an unfinished order with other content has its id.</returns>
    /// <exception cref="DaybookException"><see cref="ErrorCode.InvalidArgument"/>: the book is below level 0.3.0.</exception>
    public ValueTask<bool> PlaceAsync(RemovalOrder order, CancellationToken cancellationToken) =>
        partitions.QueryAsync(new PlaceRemovalQuery(default, order), cancellationToken);

    /// <summary>The unfinished orders.</summary>
    public ValueTask<RemovalStatus[]> ListAsync(CancellationToken cancellationToken) =>
        partitions.QueryAsync(new RemovalsQuery(default), cancellationToken);

    /// <summary>Waits until no unfinished order has an id. It outlasts changes of owner and outages of the stores.</summary>
    /// <param name="id">The id.</param>
    /// <param name="cancellationToken">Stops waiting. The order continues.</param>
    public async ValueTask WaitAsync(string id, CancellationToken cancellationToken)
    {
        for (var looks = 1; ; looks++)
        {
            try
            {
                if (!Array.Exists(await ListAsync(cancellationToken).ConfigureAwait(false), each => each.Id == id))
                    return;
            }
            catch (DaybookException e) when (e.IsTransient || e is InDoubtException)
            {
                // The next look may find an owner.
            }
            await PauseAsync(looks, cancellationToken).ConfigureAwait(false);
        }
    }

    /// <summary>Sends a request that can be repeated. Another removal may restart the partition meanwhile.</summary>
    public async Task<T> AskAsync<T>(RpcRequest<T> query, CancellationToken cancellationToken)
    {
        for (var attempt = 1; ; attempt++)
        {
            try
            {
                return await partitions.QueryAsync(query, cancellationToken).ConfigureAwait(false);
            }
            catch (DaybookException e) when (e.IsTransient && attempt < Attempts)
            {
                await PauseAsync(attempt, cancellationToken).ConfigureAwait(false);
            }
        }
    }

    private async ValueTask<RemovalFindings> AskAllAsync(RemovalCheckRequest request, CancellationToken cancellationToken)
    {
        var json = JsonSerializer.Serialize(request, RemovalFindingsJson.Default.RemovalCheckRequest);
        var findings = new RemovalFindings();
        var asked = partitions.Map.All.Select(partition => CheckAsync(new RemovalCheckQuery(partition, json), cancellationToken));
        foreach (var found in await Task.WhenAll(asked).ConfigureAwait(false))
            findings.Add(found);
        return findings;
    }

    private async Task<RemovalFindings> CheckAsync(RemovalCheckQuery query, CancellationToken cancellationToken)
    {
        try
        {
            return await AskAsync(query, cancellationToken).ConfigureAwait(false);
        }
        catch (DaybookException e) when (RpcRequest.IsUnknownKind(e))
        {
            return new()
            {
                Unreached = ["Some processes run Daybook 0.6.0. They neither wait for consumers nor remove data from read models."],
            };
        }
    }

    private Task PauseAsync(int attempt, CancellationToken cancellationToken) =>
        scheduler.DelayAsync(s_pauses.After(attempt), scheduler.RunningClock(time), cancellationToken);
}
