using System.Diagnostics.CodeAnalysis;
using System.Runtime.CompilerServices;
using Daybook.Core.Model;

namespace Daybook.Core.Features;

/// <summary>Lists the features of every book, one on each line. Nothing else outside a feature's folder may name its code, except the
/// features that need it.</summary>
internal static class FeatureList
{
    [ModuleInitializer]
    [SuppressMessage("Usage", "CA2255", Justification = "The areas that build a book must not depend on this one.")]
    internal static void Register() => BookFeatures.Register(
    [
        new ModelOnlyFeature(() => new TagsFeature()),
        new TimerHosting(),
        new PersonalDataHosting(),
        new ModelOnlyFeature(() => new UniqueValuesFeature()),
        new RemovalFeature(),
        new RedactionFeature { Needs = [typeof(RemovalFeature)] },
        new ForgettingFeature { Needs = [typeof(RemovalFeature), typeof(RedactionFeature)] },
        new OffboardingFeature { Needs = [typeof(RemovalFeature)] },
        new DeletionFeature { Needs = [typeof(RemovalFeature)] },
        new PlainClaimFeature { Needs = [typeof(RemovalFeature)] },
        new LiveFeature { Needs = [typeof(RemovalFeature)] },
        new RetentionFeature(),
        new EventsTableFeature(),
        new AsOfFeature(),
        new LookupFeature(),
        new OutboxFeature(),
    ]);

    private sealed class ModelOnlyFeature(Func<IModelFeature> create) : BookFeature
    {
        public override IModelFeature NewModelPart() => create();
    }
}
