using System.Reflection;
using System.Text.RegularExpressions;

namespace Daybook.Postgres.Schema;

/// <summary>
/// A textual fingerprint of a projection: the names of the event types that its class mentions, and the properties of the type it
/// stores. It is kept with the checkpoints. When the properties change, the version must change. The event types come from IL, which
/// differs between builds, so they are not compared. Releases up to 0.3.0 compare the whole text, so its form must stay.
/// </summary>
internal static partial class ProjectionShape
{
    /// <summary>Precedes the shape of a version that a release up to 0.6.0 stored with <c>Atomic</c>.</summary>
    internal const string AtomicPrefix = "atomic; ";

    internal static string OfDocument(Type projection, Type document) => $"{Events(projection)}; document {PropertyText.Of(document)}";

    internal static string OfSchema(Type projection, IEnumerable<Type> stored) =>
        $"{Events(projection)}; {string.Join("; ", stored.OrderBy(t => t.FullName, StringComparer.Ordinal).Select(t => $"{t.Name} {PropertyText.Of(t)}"))}";

    internal static string Events(Type projection)
    {
        var names = MentionedTypes.In(projection)
            .Select(t => t.GetCustomAttribute<EventTypeAttribute>()?.Name)
            .OfType<string>().Distinct().Order(StringComparer.Ordinal);
        return $"events {string.Join(", ", names)}";
    }

    /// <summary>"kind: shape" without the event types and the <see cref="AtomicPrefix"/>.</summary>
    internal static string DeclaredIn(string code) =>
        EventList().Replace(code.Replace($": {AtomicPrefix}events ", ": events ", StringComparison.Ordinal), "", count: 1);

    // The shape of the events table starts with the same word, and has no such list.
    [GeneratedRegex(@"(?<=^[^:]*: events )(?!table \().*?(?=; |$)")]
    private static partial Regex EventList();
}
