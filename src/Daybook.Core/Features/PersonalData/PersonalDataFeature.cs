using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;
using Daybook.Core.Model;

namespace Daybook.Core.Features;

/// <summary>Adds personal data to a model: finds the marked members, and installs the transform that encrypts them.</summary>
internal sealed class PersonalDataFeature : IModelFeature
{
    public static FoldDependency OnKeys { get; } = new("holds personal data, which must not be stored outside of events");

    /// <summary>Equal to <see cref="OnKeys"/>, and used where no mark is direct.</summary>
    private static readonly FoldDependency s_onKeysIndirectly = OnKeys with { };

    /// <summary>The keys under which personal data is encrypted; null in a book without a key store.</summary>
    public SubjectKeyRing? Keys { get; set; }

    public IJsonTypeInfoResolver Json => PersonalDataJson.Default;

    public void Describe(ExaminedTypes types) => types.Add(typeof(DataSubjectForgotten), isIdentity: true);

    /// <summary>The event is always known, so that streams stay readable after the last mark is removed.</summary>
    public void AddTypes(BookModelBuilder model) => model.AddEvent(typeof(DataSubjectForgotten));

    public void Compile(BookModelBuilder model, EventCodec codec)
    {
        var personal = TypeReflection.IsSupported ? new PersonalCompiler(model, codec, Keys).Compile() : new(codec, [], Keys);
        foreach (var aggregate in model.Aggregates)
        {
            var folded = personal.Types.Where(type => aggregate.Knows(model.ReadAs(type.Type))).ToList();
            aggregate.Dependency = folded.Count == 0 ? null : folded.Exists(type => type.HasDirectMark) ? OnKeys : s_onKeysIndirectly;
        }
        codec.Transform = personal;
    }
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
        public bool HoldsPersonalData => aggregate.Dependency == PersonalDataFeature.OnKeys;

        /// <summary>Whether it holds personal data for 0.3.0 too.</summary>
        public bool HoldsDirectlyMarkedData => ReferenceEquals(aggregate.Dependency, PersonalDataFeature.OnKeys);
    }
}

[JsonSerializable(typeof(DataSubjectForgotten))]
internal sealed partial class PersonalDataJson : JsonSerializerContext;
