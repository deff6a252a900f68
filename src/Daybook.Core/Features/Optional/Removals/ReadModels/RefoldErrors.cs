using Daybook.Projections;

namespace Daybook.Core.Features;

/// <summary>Why a read model cannot follow a removal.</summary>
internal static class RefoldErrors
{
    public static string Halted(ProjectionId projection, string? why) =>
        $"The read model of projection '{projection.Name}' cannot follow the removal. {why?.TrimEnd('.')}.";

    public static string NotOpen(string? why) => $"The read models cannot be reached. {why?.TrimEnd('.')}.";

    public static string Failed(ProjectionId projection, string why) =>
        $"The read model of projection '{projection.Name}' may have removed data, because refolding it has failed. {why.TrimEnd('.')}.";

    public static string CannotRefold(ProjectionId projection, IEnumerable<string> changes, string why, string remedy = "")
    {
        var kinds = changes.Select(RemovalImpact.KindOf).Distinct().Order().Select(kind => $"{nameof(HandledRemovals)}.{kind}");
        return $"The read model of projection '{projection.Name}' cannot be refolded without the removed data, because {why}. {remedy}" +
            $"If the projection handles the notices, or never has such data, add Handles = {string.Join(" | ", kinds)} to its " +
            "[Projection] attribute.";
    }

    public static string LacksEvents(ProjectionId projection, IEnumerable<string> changes, Refold refold) => CannotRefold(
        projection, changes, "events have expired or were truncated, and it would lose what they have contributed",
        refold.NeedsAllEvents ? "" : "If it needs no events of the categories that expire, declare its Categories. ");

    public static string NoRefoldWriter(ProjectionId projection, IEnumerable<string> changes) => CannotRefold(projection, changes,
        "its sink does not support that", $"Implement {nameof(IRefoldWriter)} in the sink's writer. ");
}
