using System.Diagnostics.CodeAnalysis;
using System.Text.Json.Serialization.Metadata;
using Daybook.Core.Model;

namespace Daybook.Core.Features;

/// <summary>Adds tags (<see cref="TagAttribute"/>) to a model. A book whose events have none gets no router.</summary>
internal sealed class TagsFeature : IModelFeature
{
    private readonly Dictionary<Type, DeclaredTag[]> _declared = [];

    public IJsonTypeInfoResolver Json => JsonTypeInfoResolver.Combine();

    /// <summary>Takes the tags that the source generator has found on an event type.</summary>
    public void Declare(Type @event, DeclaredTag[] tags) => _declared[@event] = tags;

    public void AddTypes(BookModelBuilder model)
    {
        if (TypeReflection.IsSupported)
            AddTaggedStates(model);
    }

    /// <summary>A book without states emits no events, so it needs no readers of tags.</summary>
    public void Compile(BookModelBuilder model, EventCodec codec)
    {
        var readers = new Dictionary<Type, TagReader[]>();
        foreach (var type in model.Aggregates.Count == 0 ? [] : model.EventTypes.Values)
        {
            foreach (var tag in TagsOf(model, type))
            {
                Checked(model, type, tag, () =>
                {
                    var reader = tag.ReaderFor(AggregateOf(model, type, tag.Category));
                    readers[type] = [.. readers.GetValueOrDefault(type, []), reader];
                });
            }
        }
        CheckJoinedKeys(model, [.. readers.Values.SelectMany(tags => tags)]);
        var router = readers.Count == 0 ? null : new EventTags(readers, codec);
        foreach (var aggregate in model.Aggregates)
            aggregate.Router = router;
    }

    public IEnumerable<KeyShape> KeysOf(BookModelBuilder model, EventCodec codec) =>
        from named in model.EventTypes
        let tags = _declared.GetValueOrDefault(named.Value, [])
        let categories = tags.Select(tag => tag.Category).Intersect(model.Aggregates.Select(aggregate => aggregate.Category)).ToList()
        where categories.Count > 0
        select KeyShape.OfCategories(StoredKind.Tags, named.Key, named.Value, categories);

    /// <summary>Whether an event type has a direct tag. An indirect one gives way to personal data that it would expose.</summary>
    public bool IsShared(BookModelBuilder model, Type @event) => Array.Exists(TagsOf(model, @event), tag => !tag.IsIndirect);

    private static void Checked(BookModelBuilder model, Type type, DeclaredTag tag, Action use)
    {
        try
        {
            if (tag.IsIndirect && TypeReflection.IsSupported && ExposesPersonalData(type))
                throw DeclaredTag.Wrong(type, "its personal data needs a [DataSubject], and must not be the key of a tag");
            use();
        }
        catch (DaybookException e) when (tag.IsIndirect)
        {
            model.Mistakes.Add($"The [Tag] '{tag.Category}' that '{type}' inherits or has on a constructor has no effect. {e.Message} " +
                MarkRules.Removal);
        }
    }

    [RequiresUnreferencedCode(TypeReflection.Needed)]
    [RequiresDynamicCode(TypeReflection.Needed)]
    private static bool ExposesPersonalData(Type type) => PropertyMarks.ByName<PersonalDataAttribute>(type).Any()
        && (!PropertyMarks.In<DataSubjectAttribute>(type).Any() || PersonalKeys.OfEvent(type).Any());

    private DeclaredTag[] TagsOf(BookModelBuilder model, Type @event)
    {
        if (!_declared.TryGetValue(@event, out var tags))
            _declared.Add(@event, tags = TypeReflection.IsSupported && !model.Types.Has(@event) ? [.. TagInspector.Of(@event)] : []);
        return tags;
    }

    /// <summary>Adds the states that events are tagged with and that no handler takes.</summary>
    [RequiresUnreferencedCode(TypeReflection.Needed)]
    [RequiresDynamicCode(TypeReflection.Needed)]
    private void AddTaggedStates(BookModelBuilder model)
    {
        var seen = new HashSet<Type>();
        while (model.Aggregates.Count > 0 && model.EventTypes.Values.Where(seen.Add).ToArray() is not [] and var types)
        {
            foreach (var (type, tag) in types.SelectMany(type => TagsOf(model, type).Select(tag => (type, tag))))
            {
                Checked(model, type, tag, () =>
                {
                    if (!model.Aggregates.Any(aggregate => aggregate.Category == tag.Category)
                        && TagInspector.StateOf(type, tag.Category) is { } state)
                        model.AddAggregate(state);
                });
            }
        }
    }

    /// <summary>The state that a tag names, which must be able to fold the event.</summary>
    private static AggregateModel AggregateOf(BookModelBuilder model, Type type, string category)
    {
        var aggregate = model.Aggregates.FirstOrDefault(aggregate => aggregate.Category == category) ?? throw DeclaredTag.Wrong(type,
            $"no state has the category '{category}'. Correct it, or register the state with AddAggregate<T>; its category is its name " +
            "in kebab case, or the value of [Aggregate]");
        return aggregate.Knows(model.ReadAs(type)) || !model.ChangesState(type) ? aggregate : throw DeclaredTag.Wrong(type,
            $"its tag '{category}' makes it an event of '{aggregate.StateType}', which has no method for it. Add a Create or Apply " +
            "method, or remove the tag");
    }

    private static void CheckJoinedKeys(BookModelBuilder model, TagReader[] tags)
    {
        foreach (var command in model.Bindings)
        {
            foreach (var (aggregate, count) in command.JoinedKeys)
            {
                if (!tags.Any(tag => tag.Aggregate == aggregate && tag.Properties == count))
                    throw new DaybookException(ErrorCode.InvalidArgument,
                        $"The handler of '{command.CommandType}' asks for '{aggregate.StateType}' by {count} properties, and no event " +
                        $"has such a tag. Mark the events of that state with [Tag(\"{aggregate.Category}\", …)] and {count} " +
                        "of their properties.");
            }
        }
    }
}

/// <summary>What tags and unique values have attached to an aggregate.</summary>
internal static class TagExtensions
{
    extension(AggregateModel aggregate)
    {
        /// <summary>Reads the tags of events; null in a book whose events have none.</summary>
        public EventTags? Tags => aggregate.Router as EventTags;

        /// <summary>What no two of these aggregates share; null for nothing.</summary>
        public UniqueProperties? Unique => aggregate.Constraint as UniqueProperties;
    }
}
