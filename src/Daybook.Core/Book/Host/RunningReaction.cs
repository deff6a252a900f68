using Daybook.Reactions;

namespace Daybook;

/// <summary>One attempt of a reaction at an event, as an adapter such as MediatR sees it.</summary>
internal sealed class RunningReaction(ReactionContext context, Delivery delivery, IReactingBook book)
{
    public ReactionContext Context => context;

    /// <summary>An object that this attempt shares with the retries that follow it in this process.</summary>
    public object Delivery => delivery;

    /// <inheritdoc cref="Reactions.Delivery.IsNew"/>
    public bool IsNew => delivery.IsNew;

    /// <inheritdoc cref="BookClient.IsFinalized"/>
    public async ValueTask<bool> IsFinalizedAsync() =>
        (await ((IBookHost)book).ConnectedAsync(CancellationToken.None).ConfigureAwait(false)).IsFinalized;

    /// <summary>Whether the reaction belongs to a book. False for an application's own <see cref="IDaybook"/>.</summary>
    public bool IsIn(IDaybook other) => IBookHost.Of(other)?.Ambient == book.Ambient;
}
