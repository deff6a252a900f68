namespace Daybook.Reactions;

/// <summary>The reaction that the calling code runs in, for adapters that send commands without a <see cref="ReactionContext"/>.</summary>
internal sealed class CurrentReaction : IDisposable
{
    private static readonly AsyncLocal<CurrentReaction?> s_current = new();

    private readonly (string Reaction, RecordedEvent Event) _delivery;
    private volatile ReactionContext? _context;

    private CurrentReaction(ReactionContext context, (string Reaction, RecordedEvent Event) delivery)
    {
        _context = context;
        _delivery = delivery;
    }

    /// <summary>The reaction's name and its event as it is stored; null outside of a reaction.</summary>
    public static (string Reaction, RecordedEvent Event)? Delivery => s_current.Value is { _context: not null } now ? now._delivery : null;

    /// <summary>The tenant, correlation and cause that the event passes on to commands; null outside of a reaction.</summary>
    public static CommandOptions? Options => s_current.Value?._context?.FromEvent;

    /// <summary>Makes a reaction the current one for the calling method and all that it starts, until the result is disposed.</summary>
    public static CurrentReaction Enter(ReactionContext context, string reaction, RecordedEvent recorded) =>
        s_current.Value = new CurrentReaction(context, (reaction, recorded));

    /// <summary>Background work that the reaction started keeps the execution context, but no longer acts for the event.</summary>
    public void Dispose() => _context = null;
}
