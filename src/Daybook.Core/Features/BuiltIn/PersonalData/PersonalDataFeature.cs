using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;
using Daybook.Core.Model;

namespace Daybook.Core.Features;

/// <summary>Adds personal data to a model: finds the marked members, and installs the transform that encrypts them.</summary>
internal sealed class PersonalDataFeature : IModelFeature
{
    /// <summary>The keys under which personal data is encrypted; null in a book without a key store.</summary>
    public SubjectKeyRing? Keys { get; set; }

    /// <summary>The types in which the source generator has found marks. Only reflection can protect them.</summary>
    public HashSet<Type> Marked { get; } = [];

    public IJsonTypeInfoResolver Json => PersonalDataJson.Default;

    public void Describe(ExaminedTypes types) => types.Add(typeof(DataSubjectForgotten), isIdentity: true);

    /// <summary>The event is always known, so that streams stay readable after the last mark is removed.</summary>
    public void AddTypes(BookModelBuilder model) => model.AddEvent(typeof(DataSubjectForgotten));

    /// <summary>The commands, results and prepared values that the book stores.</summary>
    public static IEnumerable<Type> StoredValuesOf(BookModelBuilder model) =>
        (model.IsClient ? [] : model.Bindings).SelectMany(command => new[]
        {
            model.HasTimers || model.HasOutbox ? command.CommandType : null,
            command.Result?.Type, command.Preparation?.GenericTypeArguments[1],
        }).OfType<Type>();

    public void Compile(BookModelBuilder model, EventCodec codec)
    {
        foreach (var type in TypeReflection.IsSupported ? [] : StoredValuesOf(model).Concat(model.EventTypes.Values).Intersect(Marked))
            model.Mistakes.Add($"[PersonalData] in '{type}' has no effect in a trimmed program, because encryption requires " +
                $"reflection. Publish the program without trimming. {MarkRules.Removal}");
        var personal = TypeReflection.IsSupported ? new PersonalCompiler(model, codec, Keys).Compile() : new(codec, [], Keys);
        foreach (var aggregate in model.Aggregates)
        {
            var folded = personal.Types.Where(type => aggregate.Knows(model.ReadAs(type.Type))).ToList();
            aggregate.Dependency = folded.Count == 0 ? null : new KeyDependency(folded);
        }
        codec.Transform = personal;
    }

    public IEnumerable<KeyShape> KeysOf(BookModelBuilder model, EventCodec codec)
    {
        var events = codec.Personal.Types.Where(type => type.SubjectCategories.Length > 0).ToList();
        var keys = events.SelectMany(type => type.SubjectCategories.Zip(type.SubjectKeys)).GroupBy(each => each.First, each => each.Second);
        return events.Select(type => KeyShape.OfCategories(StoredKind.Subjects, type.Name, type.Type, type.SubjectCategories))
            .Concat(keys.Select(category => new KeyShape(StoredKind.SubjectKeys, category.Key, category)));
    }
}

/// <summary>Marks an aggregate whose events have personal data.</summary>
internal sealed record KeyDependency : FoldDependency
{
    public KeyDependency(List<PersonalType> folded)
        : base("holds personal data, which must not be stored outside of events")
    {
        NeedsLocalFold = folded.Exists(type => type.SubjectCategories.Length > 0); // see StateSubjects
        IsSubject = folded.Exists(type => type.SubjectCategories.Length == 0 || type.HasIndirectSubject);
    }

    /// <summary>Whether some of that data belongs to the aggregate because its event names no subject.</summary>
    public bool IsSubject { get; }
}

/// <summary>Gives other features access to personal data.</summary>
internal static class PersonalDataExtensions
{
    extension(EventCodec codec)
    {
        /// <summary>The transform that <see cref="PersonalDataFeature"/> has installed.</summary>
        public PersonalEvents Personal => (PersonalEvents)codec.Transform;
    }

    extension(AggregateModel aggregate)
    {
        public bool HoldsPersonalData => aggregate.Dependency is KeyDependency;

        /// <summary>Whether some of its events name their subjects.</summary>
        public bool NamesSubjects => aggregate.Dependency is KeyDependency { NeedsLocalFold: true };
    }
}

[JsonSerializable(typeof(DataSubjectForgotten))]
internal sealed partial class PersonalDataJson : JsonSerializerContext;
