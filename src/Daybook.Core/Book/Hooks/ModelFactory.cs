using Daybook.Core.Model;

namespace Daybook.Core.Features;

/// <summary>Creates models that have the engine's features.</summary>
internal static class ModelFactory
{
    public static BookModelBuilder NewBuilder() =>
        new([.. BookFeatures.All.Select(feature => feature.NewModelPart()).OfType<IModelFeature>()]);

    /// <summary>Builds a model from registrations.</summary>
    /// <exception cref="DaybookException">One is wrong, or they do not fit together; the message names type, member or method.</exception>
    public static BookModel Build(IEnumerable<Action<BookModelBuilder>> registrations)
    {
        var builder = NewBuilder();
        foreach (var registration in registrations)
            registration(builder);
        return builder.Build();
    }
}
