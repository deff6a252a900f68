using Daybook.Scheduling;

namespace Daybook.Core.Features;

/// <summary>Lets callers that need keys at the same time share one call to the key store, and so one commit. Thread-safe.</summary>
internal sealed class KeyBatches
{
    private const int MostCallers = 1024;

    /// <summary>More than one, so that a call that hangs does not stall all others.</summary>
    private const int MostInFlight = 2;

    private readonly Func<IReadOnlyCollection<string>, CancellationToken, ValueTask> _work;
    private readonly CallBatcher<IReadOnlyCollection<string>, bool> _batcher;

    /// <param name="scheduler">Runs the batches.</param>
    /// <param name="work">Loads or creates the keys of distinct subjects. It must be safe to repeat.</param>
    public KeyBatches(Scheduler scheduler, Func<IReadOnlyCollection<string>, CancellationToken, ValueTask> work) =>
        (_work, _batcher) = (work, new(scheduler, MostCallers, MostInFlight, RunTogetherAsync));

    public ValueTask RunAsync(IReadOnlyCollection<string> subjects, CancellationToken cancellationToken) =>
        new(_batcher.CallAsync(subjects, cancellationToken));

    private async Task RunTogetherAsync(List<BatchedCall<IReadOnlyCollection<string>, bool>> batch, CancellationToken cancellationToken)
    {
        try
        {
            await _work(batch.SelectMany(call => call.Request).ToHashSet(StringComparer.Ordinal), cancellationToken).ConfigureAwait(false);
            batch.ForEach(call => call.TrySetResult(true));
        }
        catch (Exception e) when (batch.Count > 1 && e is not (OperationCanceledException or DaybookException { IsTransient: true }))
        {
            // One subject may be the cause, such as a damaged key or a name that the store rejects.
            await Task.WhenAll(batch.Select(RunAloneAsync)).ConfigureAwait(false);
        }
    }

    private async Task RunAloneAsync(BatchedCall<IReadOnlyCollection<string>, bool> call)
    {
        try
        {
            await _work(call.Request, call.Token).ConfigureAwait(false);
            call.TrySetResult(true);
        }
        catch (Exception e)
        {
            call.Fail(e);
        }
    }
}
