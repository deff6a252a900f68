namespace Daybook.Core.Model;

/// <summary>Makes what reads the tags of events (<see cref="TagAttribute"/>), and refuses a tag that no state could see.</summary>
/// <param name="aggregates">All states.</param>
/// <param name="upcasts">What old event types are read as.</param>
/// <param name="unchanging">The events that no state needs to take.</param>
internal sealed class TagCompiler(
    IReadOnlyCollection<AggregateModel> aggregates, IReadOnlyDictionary<Type, Type> upcasts, IReadOnlySet<Type> unchanging)
{
    /// <summary>The readers of all event types that have tags. A book without states emits no events, so none are needed there.</summary>
    /// <exception cref="DaybookException"><see cref="ErrorCode.InvalidArgument"/>;
    /// the message names the event type and the cure.</exception>
    public Dictionary<Type, TagReader[]> Compile(IEnumerable<Type> events, ExaminedTypes types)
    {
        var readers = new Dictionary<Type, TagReader[]>();
        foreach (var type in aggregates.Count == 0 ? [] : events)
        {
            if (types.TagsOf(type) is { Length: > 0 } tags)
                readers.Add(type, Array.ConvertAll(tags, tag => tag.ReaderFor(AggregateOf(type, tag.Category))));
        }
        return readers;
    }

    private AggregateModel AggregateOf(Type type, string category)
    {
        var aggregate = aggregates.FirstOrDefault(aggregate => aggregate.Category == category) ?? throw DeclaredTag.Wrong(type,
            $"no state has the category '{category}'. Correct it, or register the state with AddAggregate<T>; its category is its name " +
            "in kebab case, or what [Aggregate] states");
        var read = type;
        while (upcasts.TryGetValue(read, out var next) && next != read)
            read = next;
        return aggregate.Knows(read) || unchanging.Contains(type) ? aggregate : throw DeclaredTag.Wrong(type,
            $"its tag '{category}' makes it an event of '{aggregate.StateType}', which has no method for it. Add a Create or Apply " +
            "method, or remove the tag");
    }
}
