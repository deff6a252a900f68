using System.Collections.Concurrent;
using Daybook.Core.Model;

namespace Daybook.Reactions;

/// <summary>The reaction that the calling code runs in, for adapters that send commands without a <see cref="ReactionContext"/>.</summary>
internal sealed class CurrentReaction : IDisposable
{
    private static readonly AsyncLocal<CurrentReaction?> s_current = new();

    private volatile Attempt? _attempt;
    private ConcurrentQueue<(Target Aggregate, object State)>? _read;

    private CurrentReaction(Attempt attempt) => _attempt = attempt;

    /// <summary>Null outside of a reaction.</summary>
    public static Attempt? Running => s_current.Value?._attempt;

    /// <summary>The tenant, correlation and cause that the event passes on to commands; null outside of a reaction.</summary>
    public static CommandOptions? Options => Running?.Context.FromEvent;

    /// <summary>Makes a reaction the current one for the calling method and all that it starts, until the result is disposed.</summary>
    public static CurrentReaction Enter(Attempt attempt) => s_current.Value = new CurrentReaction(attempt);

    /// <summary>Remembers a state with personal data until the running attempt ends, because its exception may quote that.</summary>
    public static void NoteRead(in Target aggregate, object? state)
    {
        if (state is not null && aggregate.Model.Dependency is not null && s_current.Value is { _attempt: not null } current)
            LazyInitializer.EnsureInitialized(ref current._read, static () => new()).Enqueue((aggregate, state));
    }

    /// <summary>Has the text of those states masked in an exception.</summary>
    public void Mask(Exception error)
    {
        foreach (var (aggregate, state) in _read ?? [])
        {
            var kept = new StreamState(aggregate.Model.Form.Keep(state), Version: 0);
            MaskedErrors.Note(error, aggregate.Model.Codec.Transform.MaskOf(null, null, [aggregate], [kept]));
        }
    }

    /// <summary>Background work that the reaction started keeps the execution context, but no longer acts for the event.</summary>
    public void Dispose()
    {
        _attempt = null;
        _read = null;
    }

    internal sealed record Attempt(string Reaction, RecordedEvent Event, ReactionContext Context, Delivery Delivery, IReactingBook Book);
}
