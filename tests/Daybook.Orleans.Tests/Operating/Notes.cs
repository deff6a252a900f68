using System.Collections.Concurrent;
using Daybook.Projections;
using Daybook.Reactions;

namespace Daybook.Orleans.Tests.Operating;

public sealed record WriteNote(string Notepad, string Text);

[EventType("notepad.noted")]
public sealed record Noted(string Text);

public sealed record Notepad(int Notes)
{
    public static Notepad Create(Noted e) => new(1);

    public Notepad Apply(Noted e) => new(Notes + 1);
}

public static class NoteHandlers
{
    public static Decision Handle(WriteNote c, Notepad? notepad) => Decision.Emit(new Noted(c.Text));
}

public sealed record NoteCount(int Notes);

[Projection("note_counts")]
public sealed class NoteCounts : IDocumentProjection<NoteCount>
{
    public IEnumerable<string> KeysOf(ProjectedEvent projected) => projected.Body is Noted ? [projected.Recorded.Stream.Value] : [];

    public NoteCount Apply(string key, NoteCount? document, ProjectedEvent projected) => new((document?.Notes ?? 0) + 1);
}

/// <summary>Gives up on a secret, and quotes it.</summary>
[Reaction("forwarding")]
public sealed class Forwarding(ConcurrentQueue<Noted> delivered) : IReaction
{
    public RetryPolicy Retry { get; } = new() { Then = GiveUp.DeadLetter };

    public bool Concerns(ProjectedEvent projected) => projected.Body is Noted;

    public ValueTask ReactAsync(ReactionContext context, CancellationToken cancellationToken)
    {
        var noted = (Noted)context.Event;
        if (noted.Text.StartsWith("secret", StringComparison.Ordinal))
            throw new InvalidOperationException($"Cannot forward {noted.Text}.");
        delivered.Enqueue(noted);
        return default;
    }
}
