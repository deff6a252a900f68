using System.Collections.Frozen;
using System.Runtime.InteropServices;
using Daybook.Core.Model;

namespace Daybook.Core.Features;

/// <summary>Finds the aggregates that events belong to by their tags (<see cref="TagAttribute"/>).</summary>
/// <param name="byType">What reads the tags of the event types that have any.</param>
/// <param name="codec">Opens events that were given in bytes.</param>
internal sealed class EventTags(IReadOnlyDictionary<Type, TagReader[]> byType, EventCodec codec) : IEventRouter
{
    private readonly FrozenDictionary<Type, TagReader[]> _byType = byType.ToFrozenDictionary();

    /// <summary>The tags of an event type.</summary>
    public TagReader[] ReadersOf(Type @event) => _byType.GetValueOrDefault(@event, []);

    /// <summary>Whether the tag of any event type can name an aggregate.</summary>
    public bool Names(AggregateModel aggregate) => _byType.Values.Any(tags => Array.Exists(tags, tag => tag.Aggregate == aggregate));

    public bool Concerns(List<Emission> emissions)
    {
        foreach (var (_, @event) in emissions)
        {
            if (@event is EventData || _byType.ContainsKey(@event.GetType()))
                return true;
        }
        return false;
    }

    /// <summary>The first tag is the event's own stream, so that this does not depend on the handler, unless the event is emitted for an
    /// aggregate that it has no tag of.</summary>
    public object Route(object @event, Target? emittedFor, ReadOnlySpan<Target> named, BookNaming naming, List<Target> owners)
    {
        Collect(@event, owners, naming.Default);
        if (owners.Count == 0)
            return @event;
        Target.MoveAll(owners, codec.Reserved.ScopeOf(named[0].Stream));
        if (naming.IsMixed)
            Respell(@event, named, naming, owners);
        if (emittedFor is { } own && Target.IndexOf(own.Stream, CollectionsMarshal.AsSpan(owners)) < 0)
            owners.Insert(0, own);
        for (var i = owners.Count - 1; i > 0; i--) // an event that names an aggregate twice belongs to it once
        {
            if (Target.IndexOf(owners[i].Stream, CollectionsMarshal.AsSpan(owners)[..i]) >= 0)
                owners.RemoveAt(i);
        }
        return owners.Count == 1 ? @event : new TaggedEvent(@event, [.. owners.Select(static tag => tag.Stream.Value)]);
    }

    /// <summary>Adds the aggregates that an event belongs to.</summary>
    /// <exception cref="DaybookException">A tag names none (<see cref="ErrorCode.HandlerFailed"/>).</exception>
    public void Collect(object @event, List<Target> targets, KeyNaming naming = KeyNaming.Exact)
    {
        var type = @event is EventData raw ? codec.TypeOf(raw) : @event.GetType();
        if (type is null || !_byType.TryGetValue(type, out var readers))
            return;
        try
        {
            var value = @event is EventData bytes ? codec.Open(bytes) : @event;
            foreach (var reader in readers)
                reader.Collect(value, targets, naming);
        }
        catch (DaybookException e) when (e.Code == ErrorCode.InvalidArgument)
        {
            throw new DaybookException(ErrorCode.HandlerFailed, $"A tag of an event has no value that can name an aggregate. {e.Message}",
                e);
        }
    }

    /// <summary>In a mixed book, a tag with two spellings means the one that the command names, or else the chosen one.</summary>
    private void Respell(object @event, ReadOnlySpan<Target> named, BookNaming naming, List<Target> tags)
    {
        var others = new List<Target>();
        Collect(@event, others, naming.Default == KeyNaming.Exact ? KeyNaming.Preview : KeyNaming.Exact);
        Target.MoveAll(others, codec.Reserved.ScopeOf(named[0].Stream));
        for (var i = 0; i < others.Count; i++)
        {
            if (others[i].Stream == tags[i].Stream || Target.IndexOf(tags[i].Stream, named) >= 0)
                continue;
            if (Target.IndexOf(others[i].Stream, named) >= 0)
                tags[i] = others[i];
            else if (naming.Chosen is null)
                throw BookNaming.Ambiguous(tags[i].Stream, others[i].Stream);
        }
    }
}
