using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;
using Daybook.Core.Model;
using Daybook.Core.Modeling;

namespace Daybook.Core.Features;

/// <summary>Adds unique values (<see cref="UniqueAttribute"/>) to a model: a constraint on each state that has any, and the aggregates of
/// their claims.</summary>
internal sealed class UniqueValuesFeature : IModelFeature
{
    private readonly Dictionary<Type, UniqueProperties?> _declared = [];

    public IJsonTypeInfoResolver Json => UniqueJson.Default;

    /// <summary>Takes the unique properties that the source generator has found in a state type.</summary>
    public void Declare(Type state, UniqueProperties unique) => _declared[state] = unique;

    public void Describe(ExaminedTypes types)
    {
        foreach (var type in new[] { typeof(ValueTaken), typeof(ValueFreed), typeof(UniqueValue) })
            types.Add(type, isIdentity: true);
    }

    public void AddTypes(BookModelBuilder model)
    {
        foreach (var aggregate in model.Aggregates)
        {
            aggregate.Constraint = PropertiesOf(model, aggregate.StateType);
            foreach (var rule in aggregate.Unique?.Rules ?? [])
            {
                rule.Claims.Router = new ClaimRouter();
                model.AddEngineAggregate(rule.Claims);
                model.AddEvent(typeof(ValueTaken));
                model.AddEvent(typeof(ValueFreed));
            }
        }
    }

    /// <summary>The result is kept, because a builder may build several times and must get the same claims each time.</summary>
    private UniqueProperties? PropertiesOf(BookModelBuilder model, Type state)
    {
        if (!_declared.TryGetValue(state, out var unique))
        {
            unique = TypeReflection.IsSupported && !model.Types.Has(state) ? UniqueInspector.Of(state, model.Mistakes.Add) : null;
            _declared.Add(state, unique);
        }
        return unique;
    }

    /// <summary>Gives the events that a backfill appends to a claim the same form as those of a decision.</summary>
    private sealed class ClaimRouter : IEventRouter
    {
        public bool Concerns(List<Emission> emissions) => true;

        public object Route(object @event, Target? emittedFor, ReadOnlySpan<Target> named, BookNaming naming, List<Target> owners) =>
            @event is EventData raw && named[0].Model.Codec.TypeOf(raw) == typeof(ValueTaken)
                ? UniqueClaims.Taken(named[0], ((ValueTaken)named[0].Model.Codec.Open(raw)).Owner)
                : @event;
    }
}

[JsonSerializable(typeof(ValueTaken))]
[JsonSerializable(typeof(ValueFreed))]
[JsonSerializable(typeof(UniqueValue))]
internal sealed partial class UniqueJson : JsonSerializerContext;
