using Daybook.Core.Log;
using Daybook.Core.Model;
using Daybook.Core.Partition;
using Daybook.Diagnostics;
using Daybook.Projections;
using Daybook.Reactions;

namespace Daybook.Core.Features;

/// <summary>
/// Takes over the commands of timers that failed permanently, so that they hold up no others: it tries each once more, and parks there as
/// every reaction does. It also parks at <see cref="TimersLost"/>.
/// </summary>
[Reaction("failed_timers")]
internal sealed class FailedTimers : IReaction
{
    public static ProjectionId Id { get; } = ProjectionId.OfReaction(typeof(FailedTimers));

    public bool Concerns(ProjectedEvent projected) =>
        projected.Body is TimersEnded { Failed: not null } or TimersLost && !CustomHeaders.IsCopy(projected.Recorded.Metadata);

    public async ValueTask ReactAsync(ReactionContext context, CancellationToken cancellationToken)
    {
        if (context.Event is TimersLost lost)
        {
            if (!context.IsResumed)
                throw lost.ToError();
            return;
        }
        var command = ((TimersEnded)context.Event).Failed!;
        using var cause = CommandCause.Enter(((TimersEnded)context.Event).Timers[0].At); // an attempt may be older than this event
        // An operator's retry begins a new chain, so of its headers only the scope and the trace stay.
        var scope = TenantScope.Of(new CommandOptions { Headers = command.Headers }).Qualify(CommandOptions.None);
        if (context.IsResumed)
            command = command with { Headers = TimerTrace.Copy(command, scope).Headers };
        await SendAsync(command, context.Book, mayTrace: static () => true, cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Whether an error of a timer's command belongs here, and not to those that are retried.</summary>
    public static bool IsPermanent(Exception error) => !TransientErrors.Is(error);

    /// <summary>Sends the command of a timer. It returns only if the book has recorded an outcome.</summary>
    /// <returns>Null if its tenant was deleted, or if it was sent before and its type has changed since.</returns>
    public static ValueTask<Outcome?> SendAsync(
        StoredCommand command, IDaybook book, Func<bool> mayTrace, CancellationToken cancellationToken) =>
        TimerTrace.Of(command, mayTrace, cancellationToken).RunAsync(_ => DecideAsync(command, book, cancellationToken));

    private static async ValueTask<Outcome?> DecideAsync(StoredCommand command, IDaybook book, CancellationToken cancellationToken)
    {
        ITenantHost.Behind(book)?.Ambient.LeaveAll(); // the stored command has its scope and its recorded id
        Outcome outcome;
        try
        {
            outcome = await command.SendAsync(book, cancellationToken).ConfigureAwait(false);
        }
        catch (DaybookException e) when (e.Code is ErrorCode.CommandIdReused or ErrorCode.TenantDeleted)
        {
            return null;
        }
        if (outcome is Outcome.InDoubt doubt)
            throw new InDoubtException(ErrorCode.Unavailable, $"It is not known whether command {command.Id} took effect: {doubt.Cause}");
        return outcome is Outcome.Accepted ? outcome
            : await book.OutcomeOfAsync(new CommandId(command.Id), cancellationToken: cancellationToken).ConfigureAwait(false)
                ?? throw new DaybookException(ErrorCode.HandlerFailed,
                    $"A behavior rejected the timer command '{command.Type}' as '{ReasonOf(outcome)}', so its handler was not called. A " +
                    "timer's command does not carry the headers of the command that scheduled it; have the behavior let it pass.");
    }

    public static string ReasonOf(Outcome outcome) => outcome is Outcome.Rejected rejected ? rejected.Reason : "conflict";
}
