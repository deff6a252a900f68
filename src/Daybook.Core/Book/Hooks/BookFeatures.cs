using Daybook.Core.Rpc;

namespace Daybook;

/// <summary>The features of every book. They are declared in an area above this one, and registered when the assembly is loaded.</summary>
internal static class BookFeatures
{
    public static IReadOnlyList<BookFeature> All { get; private set; } = [];

    /// <summary>Not thread-safe: call it once, from a module initializer.</summary>
    public static void Register(BookFeature[] features)
    {
        All = features;
        foreach (var feature in features)
        {
            foreach (var request in feature.Requests)
                OwnerQueries.Register(request);
        }
    }

    /// <summary>The feature behind a public member of the book. It is found in clients too, which have no <see cref="Book"/>.</summary>
    public static TContract Implementing<TContract>() => All.OfType<TContract>().Single();
}
