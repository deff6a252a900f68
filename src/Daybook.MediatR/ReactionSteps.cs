using System.Runtime.CompilerServices;
using Daybook.Reactions;

namespace Daybook.MediatR;

/// <summary>Sends the commands that an ordinary reaction gives to the mediator, with ids that are the same in every attempt.</summary>
internal static class ReactionSteps
{
    private static readonly ConditionalWeakTable<ReactionContext, Dictionary<string, int>> s_counts = [];

    /// <param name="context">The attempt.</param>
    /// <param name="command">The command.</param>
    /// <param name="stream">Its first aggregate. A retry that omits the commands for other aggregates does not change its id.</param>
    /// <param name="other">The book to send it to; null for that of the reaction.</param>
    /// <param name="cancellationToken">Honored until the command is handed to its partition.</param>
    internal static ValueTask<Outcome> SendAsync<TCommand>(
        ReactionContext context, TCommand command, StreamId stream, IDaybook? other, CancellationToken cancellationToken)
        where TCommand : notnull
    {
        var counts = s_counts.GetOrCreateValue(context);
        lock (counts) // the context is not thread-safe
        {
            // Stored books depend on these names.
            var series = $"mediator {typeof(TCommand).Name} {stream.Value}";
            var step = FormattableString.Invariant($"{series} {counts[series] = counts.GetValueOrDefault(series) + 1}");
            return other is null
                ? context.SendAsync(command, step, cancellationToken: cancellationToken)
                : SendToAsync(other, command, context.Id.ToCommandId(step), cancellationToken);
        }
    }

    /// <summary>An earlier attempt may have sent the step with other content. As in the reaction's own book, that command counts.</summary>
    private static async ValueTask<Outcome> SendToAsync<TCommand>(
        IDaybook book, TCommand command, CommandId id, CancellationToken cancellationToken)
        where TCommand : notnull
    {
        try
        {
            return await book.SendAsync(command, id, CommandGateway.AmbientOptions, cancellationToken).ConfigureAwait(false);
        }
        catch (DaybookException e) when (e.Code == ErrorCode.CommandIdReused)
        {
            return await book.OutcomeOfAsync(id, cancellationToken: cancellationToken).ConfigureAwait(false)
                ?? throw new InDoubtException(ErrorCode.NotOwner, $"The outcome of command {id} is not known at the moment.", e);
        }
    }
}
