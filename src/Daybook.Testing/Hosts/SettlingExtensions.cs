namespace Daybook.Testing;

/// <summary>Lets an integration test wait for the effects of its commands.</summary>
public static class SettlingExtensions
{
    private static readonly TimeSpan s_defaultTimeout = TimeSpan.FromSeconds(30);

    /// <summary>
    /// Waits until the book's background work is done: projections, reactions and message publishers (outlets) have handled all events, and
    /// due timers have sent their commands. Throws <see cref="TimeoutException"/> after 30 seconds by default.
    /// </summary>
    /// <remarks>
    /// That includes the commands that reactions and timers send meanwhile, and whatever those cause. It covers all tenants and processes
    /// of the book. It does not wait for timers that are not due, or for subscriptions. An event that became a dead letter counts as
    /// handled.
    /// </remarks>
    /// <param name="book">The opened or injected book, or a tenant's view of it.</param>
    /// <param name="timeout">How long to wait in real time, whatever the book's clock shows. Default 30 seconds.</param>
    /// <param name="cancellationToken">Stops waiting.</param>
    /// <exception cref="DaybookException">A projection or reaction is parked, usually with <see cref="ErrorCode.PoisonEvent"/>. The message
    /// names it, the event and the error.</exception>
    /// <exception cref="TimeoutException">The message names what has not finished, and the last error of a reaction that is retrying.
    /// </exception>
    public static Task WaitUntilSettledAsync(this IDaybook book, TimeSpan? timeout = null, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(book);
        if (timeout <= TimeSpan.Zero && timeout != Timeout.InfiniteTimeSpan)
            throw new ArgumentOutOfRangeException(nameof(timeout), timeout, "The timeout must be positive or infinite.");
        return BookProbe.WaitUntilSettledAsync(book, timeout ?? s_defaultTimeout, cancellationToken);
    }
}
