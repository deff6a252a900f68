using System.Collections.Immutable;
using System.Runtime.CompilerServices;
using Daybook.Core.Model;

namespace Daybook.Core.Features;

/// <summary>Remembers whose personal data each state in memory was folded from. The state of an order does not show that the name in it
/// belongs to a customer.</summary>
internal sealed class StateSubjects(SubjectKeyRing? keys)
{
    private static readonly ImmutableSortedSet<string> s_nobody = ImmutableSortedSet.Create<string>(StringComparer.Ordinal);

    private readonly ConditionalWeakTable<object, Known> _states = [];

    /// <summary>The subjects of a state with personal data. It stops counting just past <see cref="SeenSubjects.Most"/>.</summary>
    public IEnumerable<string> Of(Target target, object kept) =>
        Find(target.Stream, kept) is var known && known is not null && target.Model.NamesSubjects
            ? known.Subjects
            : (known?.Subjects ?? s_nobody).Prepend(target.Stream.Value);

    /// <summary>Passes the subjects of a state on to the next one, with those of the event in between.</summary>
    public void Folded(AggregateModel model, StreamId stream, object? before, object after, EventData? stored)
    {
        var known = before is null ? null : Find(stream, before);
        if (stored is { } e && SealedBody.Is(e.Data.Span) && known is not { Subjects.Count: > SeenSubjects.Most })
        {
            foreach (var (subject, _) in SealedBody.Read(e.Data.Span, out _))
            {
                if ((model.NamesSubjects || subject != stream.Value) && keys?.Find(subject)?.ForgottenAt is null)
                    known = new(stream, (known?.Subjects ?? s_nobody).Add(subject));
            }
        }
        if (known is not null)
            _states.AddOrUpdate(after, known);
    }

    /// <summary>Several aggregates may share a constant state, which has nobody's data.</summary>
    private Known? Find(StreamId stream, object kept) => _states.TryGetValue(kept, out var known) && known.Stream == stream ? known : null;

    private sealed record Known(StreamId Stream, ImmutableSortedSet<string> Subjects);
}
