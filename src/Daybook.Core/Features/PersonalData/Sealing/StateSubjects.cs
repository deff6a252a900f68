using System.Buffers;
using System.Collections.Immutable;
using System.Runtime.CompilerServices;
using Daybook.Core.Model;

namespace Daybook.Core.Features;

/// <summary>Remembers whose text a state was folded from, where its events name a <see cref="DataSubjectAttribute"/>. The state of an
/// order does not show that the name in it belongs to a customer.</summary>
/// <param name="textsOf">Returns the encrypted text of an event, by subject.</param>
internal sealed class StateSubjects(Func<EventData, IEnumerable<(string Subject, string Text)>> textsOf)
{
    private const int LeastToPrune = 64;

    private static readonly Known s_nothing = new([], LeastToPrune);

    private readonly ConditionalWeakTable<object, Known> _states = [];

    /// <summary>All text in a state.</summary>
    public static List<string> TextsOf(AggregateModel model, object kept)
    {
        try
        {
            var json = new ArrayBufferWriter<byte>();
            model.Form.Write(kept, json);
            return JsonTexts.In(json.WrittenSpan);
        }
        catch (Exception e) when (e is not OutOfMemoryException)
        {
            return []; // such states are never stored, so they need not be serializable
        }
    }

    /// <summary>The text of other subjects than its aggregate that a state may have.</summary>
    public IEnumerable<(string Subject, string Text)> Of(object kept) =>
        _states.TryGetValue(kept, out var known) ? known.Texts.OrderBy(each => each.Subject, StringComparer.Ordinal) : [];

    /// <summary>Passes what is known of a state on to the next one, with the text of the event in between.</summary>
    public void Folded(AggregateModel model, StreamId stream, object? before, object after, EventData? stored)
    {
        var known = before is not null && _states.TryGetValue(before, out var earlier) ? earlier : s_nothing;
        if (stored is { } e && SealedBody.Is(e.Data.Span)
            && SealedBody.Read(e.Data.Span, out _).Exists(part => part.Subject != stream.Value))
            known = known with { Texts = known.Texts.Union(textsOf(e).Where(each => each.Subject != stream.Value)) };
        if (known.Texts.Count >= known.PruneAt)
        {
            var held = TextsOf(model, after).ToHashSet(StringComparer.OrdinalIgnoreCase);
            var kept = known.Texts.Where(each => held.Contains(each.Text)).ToImmutableHashSet();
            known = new Known(kept, Math.Max(LeastToPrune, 2 * kept.Count));
        }
        if (!known.Texts.IsEmpty)
            _states.AddOrUpdate(after, known);
    }

    private sealed record Known(ImmutableHashSet<(string Subject, string Text)> Texts, int PruneAt);
}
