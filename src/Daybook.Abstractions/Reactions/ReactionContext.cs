using Daybook.Projections;

namespace Daybook.Reactions;

/// <summary>
/// What a reaction (a side-effect handler) receives for each event: the event, an idempotency key and a way to send commands. It is not
/// thread-safe.
/// </summary>
/// <param name="projected">The event.</param>
/// <param name="id">See <see cref="Id"/>.</param>
/// <param name="book">Where commands are sent.</param>
public sealed class ReactionContext(ProjectedEvent projected, IdempotencyId id, IDaybook book)
{
    private readonly HashSet<string> _steps = new(StringComparer.Ordinal);
    private string[] _expected = [];

    /// <summary>
    /// The deserialized event to react to. Any conversions from older event types (<c>AddUpcast</c>) have already been applied.
    /// </summary>
    public object Event => projected.Body;

    /// <summary>The event as stored, with stream, version, position and metadata.</summary>
    public RecordedEvent Recorded => projected.Recorded;

    /// <summary>The idempotency key for this reaction and event. It is the same for every delivery.</summary>
    public IdempotencyId Id => id;

    /// <summary>Which attempt this is at running the reaction for the event: 1 at first, 2 on the first retry, and so on.</summary>
    /// <remarks>
    /// It starts again after an operator's retry. It continues after a restart or takeover only if the retry policy has a limit.
    /// </remarks>
    public int Attempt { get; init; } = 1;

    /// <summary>The book (event store) that the event came from. Use it to read aggregates.</summary>
    public IDaybook Book => book;

    /// <summary>Declares that the reaction acts on a behavior's rejection of the commands that it sends next.</summary>
    /// <remarks>
    /// The book records such a rejection as the outcome of its step, so every redelivery gets it. Any other rejection by a behavior makes
    /// <c>SendAsync</c> throw, and leaves the step to a retry.
    /// </remarks>
    /// <param name="reasons">The reasons of the rejections. They replace those of an earlier call.</param>
    public void ExpectRejections(params string[] reasons) => _expected = [.. reasons ?? throw new ArgumentNullException(nameof(reasons))];

    /// <summary>Sends a command from a reaction. The command takes effect only once, even if the event is delivered again.</summary>
    /// <remarks>
    /// The command's id is derived from <see cref="Id"/> and the step, and is remembered forever. The command inherits the
    /// event's correlation id and tenant, and has the event's command as its cause. If it is rejected as <c>not-found</c> and the attempt
    /// fails next, the retry sends it as a new command.
    /// </remarks>
    /// <param name="command">A command that a registered handler takes.</param>
    /// <param name="step">Distinguishes several commands of one reaction; a step is sent once in a delivery.</param>
    /// <param name="options">Its options; null for those that the event carries.</param>
    /// <param name="cancellationToken">Honoured until the command is handed to its partition.</param>
    /// <returns>The outcome: accepted, rejected or conflict. A handler's rejection does not throw, so check for it.</returns>
    /// <exception cref="InDoubtException">The outcome is unknown. Let the exception propagate, and the event is redelivered.</exception>
    /// <exception cref="DaybookException"><see cref="ErrorCode.InvalidArgument"/>: the step was sent already.
    /// <see cref="ErrorCode.HandlerFailed"/>: a behavior rejected the command; see <see cref="ExpectRejections"/>. Others: see
    /// <see cref="IDaybook.SendAsync{TCommand}"/>.</exception>
    public async ValueTask<Outcome> SendAsync<TCommand>(
        TCommand command, string step = "", CommandOptions? options = null, CancellationToken cancellationToken = default)
        where TCommand : notnull
    {
        ArgumentNullException.ThrowIfNull(book);
        if (!_steps.Add(step))
            throw new DaybookException(ErrorCode.InvalidArgument,
                $"The reaction to {Recorded.Position} sends two commands as step '{step}'; they would share one command id, and the " +
                "second would do nothing. Give each step its own name.");
        ValueTask<Outcome> SendWithAsync(CommandId commandId) => SendAsync(command, commandId, options ?? FromEvent, cancellationToken);
        var outcome = SendStep is null ? await SendWithAsync(id.ToCommandId(step)).ConfigureAwait(false)
            : await SendStep(step, SendWithAsync, cancellationToken).ConfigureAwait(false);
        return outcome is Outcome.InDoubt doubt
            ? throw new InDoubtException(ErrorCode.NotOwner,
                $"It is not known whether command {doubt.CommandId} took effect: {doubt.Cause}")
            : outcome;
    }

    /// <summary>An earlier delivery may have sent this step with other content, for what a reaction looks at changes:
    /// that command counts.</summary>
    private async ValueTask<Outcome> SendAsync<TCommand>(TCommand command, CommandId commandId, CommandOptions options,
        CancellationToken cancellationToken)
        where TCommand : notnull
    {
        try
        {
            var outcome = await book.SendAsync(command, commandId, options, cancellationToken).ConfigureAwait(false);
            if (Settle is null || outcome is not (Outcome.Rejected or Outcome.Conflict))
                return outcome;
            var reason = (outcome as Outcome.Rejected)?.Reason;
            var step = new RefusedStep(command, commandId, options, outcome, IsExpected: Array.IndexOf(_expected, reason) >= 0);
            return await Settle(step, cancellationToken).ConfigureAwait(false) ?? throw new DaybookException(ErrorCode.HandlerFailed,
                $"A behavior rejected the command '{command.GetType().Name}' as '{reason ?? "conflict"}', so its handler was not called. " +
                "Let the behavior pass the commands of reactions, which carry no user or headers, and retry." +
                (reason is null ? "" : $" If the reaction acts on this rejection, call context.ExpectRejections(\"{reason}\") first."));
        }
        catch (DaybookException e) when (e.Code == ErrorCode.CommandIdReused)
        {
            return await book.OutcomeOfAsync(commandId, cancellationToken: cancellationToken).ConfigureAwait(false)
                ?? throw new InDoubtException(ErrorCode.NotOwner, $"The outcome of command {commandId} is not known at the moment.", e);
        }
    }

    /// <summary>Returns the outcome that counts for a step that was not accepted, or null if the book has recorded none.</summary>
    internal Func<RefusedStep, CancellationToken, ValueTask<Outcome?>>? Settle { get; init; }

    /// <summary>Sends a step with the id that the engine chooses; null to always use its first id.</summary>
    internal Func<string, Func<CommandId, ValueTask<Outcome>>, CancellationToken, ValueTask<Outcome>>? SendStep { get; init; }

    /// <summary>Whether the reaction was parked at this event and was told to try again.</summary>
    internal bool IsResumed { get; init; }

    internal CommandOptions FromEvent
    {
        get => field ??= CommandOptions.None with { CorrelationId = Recorded.Metadata.CorrelationId, Tenant = Recorded.Metadata.Tenant,
            CausationId = Recorded.Metadata.CommandId.ToString() };
        set;
    }
}

/// <summary>A command of a reaction that was rejected, or has met a conflict.</summary>
internal sealed record RefusedStep(object Command, CommandId Id, CommandOptions Options, Outcome Outcome, bool IsExpected);
