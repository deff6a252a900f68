using System.Runtime.CompilerServices;

namespace Daybook.Core.Consumers;

/// <summary>Ends subscriptions when their host begins to stop. The book closes only after the web server and all services have stopped,
/// and they would wait for their subscriptions until the shutdown timeout.</summary>
internal static class HostStop
{
    /// <summary>How long a subscription lasts that begins during the stop. A loop around it would otherwise spin.</summary>
    private static readonly TimeSpan s_late = TimeSpan.FromSeconds(1);

    /// <summary>The items of a subscription, which ends without an error at the stop.</summary>
    public static async IAsyncEnumerable<T> UntilAsync<T>(Func<CancellationToken, IAsyncEnumerable<T>> subscribe, ITransactionStore store,
        [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        var stopping = store.Stopping;
        using var late = stopping.IsCancellationRequested ? new CancellationTokenSource(s_late, TimeProvider.System) : null;
        stopping = late?.Token ?? stopping;
        using var either = stopping.CanBeCanceled ? CancellationTokenSource.CreateLinkedTokenSource(stopping, cancellationToken) : null;
        var items = subscribe(either?.Token ?? cancellationToken).GetAsyncEnumerator(CancellationToken.None);
        await using var disposing = items.ConfigureAwait(false);
        while (true)
        {
            try
            {
                if (!await items.MoveNextAsync().ConfigureAwait(false))
                    yield break;
            }
            catch (OperationCanceledException) when (either is { IsCancellationRequested: true })
            {
                cancellationToken.ThrowIfCancellationRequested();
                yield break;
            }
            yield return items.Current;
        }
    }
}
