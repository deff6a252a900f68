using System.Text.Json.Serialization.Metadata;

namespace Daybook.Core.Model;

/// <summary>
/// The point at which a feature contributes to a model. Each builder has its own instance, which holds the feature's settings:
/// <see cref="BookModelBuilder.Feature{T}"/>.
/// </summary>
internal interface IModelFeature
{
    /// <summary>Serializes the feature's own events and states.</summary>
    IJsonTypeInfoResolver Json { get; }

    /// <summary>Declares what reflection would find out about those types, so that trimmed programs can use them. Called first.</summary>
    void Describe(ExaminedTypes types) { }

    /// <summary>Adds events and states. Called after the application's registrations, and before they are checked.</summary>
    void AddTypes(BookModelBuilder model);

    /// <summary>Compiles the feature's part of the model. Called when all types are known and the bindings are final.</summary>
    /// <exception cref="DaybookException">The application uses the feature incorrectly.</exception>
    void Compile(BookModelBuilder model, EventCodec codec) { }

    /// <summary>The stored names that the feature takes from the application's code. Called last.</summary>
    IEnumerable<KeyShape> KeysOf(BookModelBuilder model, EventCodec codec) => [];
}
