using Daybook.Core.Model;

namespace Daybook.Core.Operations;

internal sealed partial class HostedOperations
{
    /// <summary>Pauses a projection, reaction or outlet in all processes.</summary>
    public async Task PauseConsumerAsync(string user, string name, string? reason, CancellationToken cancellationToken)
    {
        var control = await ControlAsync(name, cancellationToken).ConfigureAwait(false);
        reason = ConsumerControl.CheckedReason(reason);
        await RecordAsync(new OperatorAction(user, "pause") { Projection = name }, cancellationToken).ConfigureAwait(false);
        await control.PauseAsync(name, reason, cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Lets a paused projection, reaction or outlet continue.</summary>
    public async Task ResumeConsumerAsync(string user, string name, CancellationToken cancellationToken)
    {
        var control = await ControlAsync(name, cancellationToken).ConfigureAwait(false);
        await RecordAsync(new OperatorAction(user, "resume") { Projection = name }, cancellationToken).ConfigureAwait(false);
        await control.ResumeAsync(name, cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Previews a rewind, and carries it out if that gives the confirmed count. A request that is refused is not recorded.
    /// </summary>
    /// <returns>How many events the reaction gets again, including those of earlier rewinds, and a description.</returns>
    public async Task<(long Events, string Note)> RewindAsync(string user, RewindOrder order, CancellationToken cancellationToken)
    {
        var control = await ControlAsync(order.Reaction, cancellationToken).ConfigureAwait(false);
        var preview = await order.PreviewAsync(control.WithUnhandled(order.IncludeUnhandled), cancellationToken).ConfigureAwait(false);
        var pending = await PendingRewind.CountAsync(_book, preview.Reaction, order.IncludeUnhandled, cancellationToken)
            .ConfigureAwait(false);
        var events = preview.Events + (pending ?? 0);
        if (order.DryRun)
            return (events, order.Describe(preview, pending));
        BookOperations.RequirePaused(await control.ListAsync(cancellationToken).ConfigureAwait(false), preview.Reaction);
        order.RequireConfirmed(events);
        var action = new OperatorAction(user, "rewind")
        {
            Projection = preview.Reaction, Position = order.Position, Since = TimeText.Read(order.Since)?.Instant, Events = events,
        };
        await RecordAsync(action, cancellationToken).ConfigureAwait(false);
        await control.RewindAsync(preview, cancellationToken).ConfigureAwait(false);
        return (events, order.Describe(preview, pending));
    }

    private async Task<ConsumerControl> ControlAsync(string name, CancellationToken cancellationToken)
    {
        if (string.IsNullOrEmpty(name))
            throw new DaybookException(ErrorCode.InvalidArgument, "Specify the name of the projection, reaction or outlet.");
        var client = await _book.ConnectedAsync(cancellationToken).ConfigureAwait(false);
        return client.Models.Ambient.Scope.IsNone ? new ConsumerControl(client.Partitions) : throw new DaybookException(
            ErrorCode.InvalidArgument, "This action affects all tenants, but the request is limited to one. Nothing was changed.");
    }
}
