using Daybook.Core.Features;

namespace Daybook;

/// <summary>Pauses and resumes projections, reactions and message broker publishers, and rewinds reactions.</summary>
/// <remarks>The calls work in clients of silos too.</remarks>
public static class ConsumerAdminExtensions
{
    /// <summary>
    /// Stops a projection, reaction or message broker publisher in all processes until you resume it, even across restarts. Commands
    /// continue, and retention keeps the events that it has not handled.
    /// </summary>
    /// <remarks>
    /// Calls of its code that are in flight are cancelled, as at a shutdown, and the method returns when they have ended. It covers all
    /// versions and builds of a projection. Pausing it again keeps the first time and reason.
    /// </remarks>
    /// <param name="admin">The book's administration.</param>
    /// <param name="name">The name of a projection, or <c>reaction:</c> and the name of a reaction or publisher.</param>
    /// <param name="reason">Shown in its status and in the health check; at most 200 characters.</param>
    /// <param name="cancellationToken">Stops waiting. The consumer may be paused anyway.</param>
    /// <exception cref="DaybookException"><see cref="ErrorCode.UnknownType"/>: nothing has that name.
    /// <see cref="ErrorCode.InvalidArgument"/>: it cannot be paused, or the upgrade to Daybook 0.6.0 is not finalized. After any other
    /// error, call it again.</exception>
    public static async ValueTask PauseConsumerAsync(
        this BookAdmin admin, string name, string? reason = null, CancellationToken cancellationToken = default)
    {
        ArgumentException.ThrowIfNullOrEmpty(name);
        var control = await ControlAsync(admin, cancellationToken).ConfigureAwait(false);
        await control.PauseAsync(name, reason, cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Lets a paused consumer continue where it stopped, in all processes. Does nothing if it is not paused.</summary>
    /// <param name="admin">The book's administration.</param>
    /// <param name="name">The name with which it was paused.</param>
    /// <param name="cancellationToken">Stops waiting. The consumer may be resumed anyway.</param>
    /// <exception cref="DaybookException"><see cref="ErrorCode.UnknownType"/>: nothing has that name. After a transient error, call it
    /// again.</exception>
    public static async ValueTask ResumeConsumerAsync(this BookAdmin admin, string name, CancellationToken cancellationToken = default)
    {
        ArgumentException.ThrowIfNullOrEmpty(name);
        var control = await ControlAsync(admin, cancellationToken).ConfigureAwait(false);
        await control.ResumeAsync(name, cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Lists the projections, reactions and message broker publishers that are paused, ordered by name.</summary>
    /// <param name="admin">The book's administration.</param>
    /// <param name="cancellationToken">Stops waiting.</param>
    public static async ValueTask<IReadOnlyList<PausedConsumer>> ListPausedConsumersAsync(
        this BookAdmin admin, CancellationToken cancellationToken = default)
    {
        var control = await ControlAsync(admin, cancellationToken).ConfigureAwait(false);
        return await control.ListAsync(cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Finds out how many events a reaction would get again if it were rewound to a time. Changes nothing.</summary>
    /// <remarks>
    /// Each partition goes back to its first event with that time or a later one. A reaction with <c>InOrder</c> goes back to the first
    /// such command in the book's order. Skipped events, and those from before the reaction's start, are left out.
    /// </remarks>
    /// <param name="admin">The book's administration.</param>
    /// <param name="name">The name of the reaction, with or without the prefix <c>reaction:</c>.</param>
    /// <param name="from">The time of the first events to repeat.</param>
    /// <param name="cancellationToken">Stops reading.</param>
    /// <exception cref="DaybookException"><see cref="ErrorCode.UnknownType"/>: there is no such reaction.
    /// <see cref="ErrorCode.InvalidArgument"/>: it publishes to a message broker, or belongs to the engine.</exception>
    public static ValueTask<RewindPreview> PreviewRewindAsync(
        this BookAdmin admin, string name, DateTimeOffset from, CancellationToken cancellationToken = default) =>
        admin.PreviewRewindAsync(name, from, includeUnhandled: false, cancellationToken);

    /// <summary>Previews a rewind to a time that can include events which the reaction has never handled. Changes nothing.</summary>
    /// <param name="admin">The book's administration.</param>
    /// <param name="name">The name of the reaction, with or without the prefix <c>reaction:</c>.</param>
    /// <param name="from">The time of the first event.</param>
    /// <param name="includeUnhandled">True to include the events from before the reaction's start, those that were skipped, and those
    /// whose dead letters were dropped.</param>
    /// <param name="cancellationToken">Stops reading.</param>
    public static async ValueTask<RewindPreview> PreviewRewindAsync(
        this BookAdmin admin, string name, DateTimeOffset from, bool includeUnhandled, CancellationToken cancellationToken = default)
    {
        ArgumentException.ThrowIfNullOrEmpty(name);
        var control = await ControlAsync(admin, cancellationToken).ConfigureAwait(false);
        return await control.WithUnhandled(includeUnhandled).PreviewRewindAsync(name, from, cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Finds out how many events a reaction would get again if it were rewound to an event. Changes nothing.</summary>
    /// <remarks>The rewind covers that event and all that follow it in the book's order, in every partition. For a reaction with
    /// <c>InOrder</c>, it covers the event's whole command and all later commands.</remarks>
    /// <param name="admin">The book's administration.</param>
    /// <param name="name">The name of the reaction, with or without the prefix <c>reaction:</c>.</param>
    /// <param name="from">The position of the first event to repeat.</param>
    /// <param name="cancellationToken">Stops reading.</param>
    /// <exception cref="DaybookException">As for a time. <see cref="ErrorCode.Truncated"/>: the event was truncated.
    /// <see cref="ErrorCode.InvalidArgument"/>: the book has no such position.</exception>
    public static ValueTask<RewindPreview> PreviewRewindAsync(
        this BookAdmin admin, string name, Position from, CancellationToken cancellationToken = default) =>
        admin.PreviewRewindAsync(name, from, includeUnhandled: false, cancellationToken);

    /// <summary>Previews a rewind to a position that can include events which the reaction has never handled. Changes nothing.</summary>
    /// <param name="admin">The book's administration.</param>
    /// <param name="name">The name of the reaction, with or without the prefix <c>reaction:</c>.</param>
    /// <param name="from">The position of the first event.</param>
    /// <param name="includeUnhandled">True to include the events from before the reaction's start, those that were skipped, and those
    /// whose dead letters were dropped.</param>
    /// <param name="cancellationToken">Stops reading.</param>
    public static async ValueTask<RewindPreview> PreviewRewindAsync(
        this BookAdmin admin, string name, Position from, bool includeUnhandled, CancellationToken cancellationToken = default)
    {
        ArgumentException.ThrowIfNullOrEmpty(name);
        var control = await ControlAsync(admin, cancellationToken).ConfigureAwait(false);
        return await control.WithUnhandled(includeUnhandled).PreviewRewindAsync(name, from, cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Moves a paused reaction back, so that it gets the previewed events again when you resume it.</summary>
    /// <remarks>
    /// Each event has the same <c>ReactionContext.Id</c> as before, so commands that the reaction has sent through its context keep their
    /// one effect. Anything else that it does is repeated.
    /// </remarks>
    /// <param name="admin">The book's administration.</param>
    /// <param name="preview">The result of <c>PreviewRewindAsync</c>, from a call after the reaction was paused.</param>
    /// <param name="cancellationToken">Cancels the call. Some partitions may be rewound, so call it again before you resume.</param>
    /// <exception cref="DaybookException"><see cref="ErrorCode.InvalidArgument"/>: the reaction is not paused, or has moved on since the
    /// preview. <see cref="ErrorCode.Truncated"/>: events were truncated since. After any other error, call it again.</exception>
    public static async ValueTask RewindReactionAsync(
        this BookAdmin admin, RewindPreview preview, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(preview);
        var control = await ControlAsync(admin, cancellationToken).ConfigureAwait(false);
        await control.RewindAsync(preview, cancellationToken).ConfigureAwait(false);
    }

    private static async ValueTask<ConsumerControl> ControlAsync(BookAdmin admin, CancellationToken cancellationToken)
    {
        ArgumentNullException.ThrowIfNull(admin);
        cancellationToken.ThrowIfCancellationRequested();
        TenantBook.RequireWhole(admin.Book);
        var host = admin.Book as ITenantHost ?? throw new DaybookException(ErrorCode.InvalidArgument,
            "This IDaybook is not one of Daybook's own. Make the call on the book that was opened or injected.");
        return new ConsumerControl(await host.PartitionsAsync(cancellationToken).ConfigureAwait(false));
    }
}
