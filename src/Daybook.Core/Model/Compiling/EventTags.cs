using System.Collections.Frozen;

namespace Daybook.Core.Model;

/// <summary>Finds the aggregates that events belong to by their tags (<see cref="TagAttribute"/>).</summary>
/// <param name="byType">What reads the tags of the event types that have any.</param>
/// <param name="codec">Opens events that were given in bytes.</param>
internal sealed class EventTags(IReadOnlyDictionary<Type, TagReader[]> byType, EventCodec codec)
{
    private readonly FrozenDictionary<Type, TagReader[]> _byType = byType.ToFrozenDictionary();

    /// <summary>Whether an event of a decision may have tags.</summary>
    public bool Concern(List<Emission> emissions)
    {
        foreach (var (_, @event) in emissions)
        {
            if (@event is EventData || _byType.ContainsKey(@event.GetType()))
                return true;
        }
        return false;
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
}
