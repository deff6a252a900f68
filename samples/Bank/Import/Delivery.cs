namespace Bank.Import;

/// <summary>Sends commands until their outcome is known: a retry with the same id is safe and has no second effect.</summary>
public sealed class Delivery(IDaybook book, TimeProvider time)
{
    private const int MaxAttempts = 12;
    private const int LongestPauseMilliseconds = 5_000;

    /// <summary>Sends, and sends again while the answer is in doubt or the book is unavailable: for about half a minute.</summary>
    /// <exception cref="DaybookException">The command was refused as malformed, or the book stayed unavailable.</exception>
    public ValueTask<Outcome> SendAsync<TCommand>(TCommand command, CommandId id, CancellationToken cancellationToken = default)
        where TCommand : notnull =>
        RetryAsync(() => book.SendAsync(command, id, null, cancellationToken), cancellationToken);

    /// <summary>Makes any request with the same retries.</summary>
    internal async ValueTask<T> RetryAsync<T>(Func<ValueTask<T>> request, CancellationToken cancellationToken)
    {
        for (var attempt = 1; ; attempt++)
        {
            try
            {
                var outcome = await request();
                if (outcome is not Outcome.InDoubt || attempt == MaxAttempts)
                    return outcome;
            }
            catch (DaybookException e) when (e.IsTransient && attempt < MaxAttempts)
            {
            }
            await Task.Delay(Pause(attempt), time, cancellationToken);
        }
    }

    private static TimeSpan Pause(int attempt) => TimeSpan.FromMilliseconds(Math.Min(20 << (attempt - 1), LongestPauseMilliseconds));
}
