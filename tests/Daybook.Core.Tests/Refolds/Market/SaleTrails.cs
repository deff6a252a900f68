using System.Collections.Concurrent;
using Daybook.Projections;

namespace Daybook.Core.Tests.Refolds;

public sealed record Trail(string Text);

/// <summary>Keeps everything about the events of a sale or buyer under its id, and notes whose events it applies.</summary>
public abstract class Trails : IDocumentProjection<Trail>
{
    private static readonly ConcurrentDictionary<string, int> s_applied = new();

    /// <summary>How often an event with that note or name was applied, in any book.</summary>
    public static int TimesApplied(string text) => s_applied.GetValueOrDefault(text);

    public virtual IEnumerable<string> KeysOf(ProjectedEvent projected) =>
        projected.Body is Sold or Joined ? [projected.Recorded.Stream.Key] : [];

    public Trail? Apply(string key, Trail? document, ProjectedEvent projected)
    {
        var text = (projected.Body as Sold)?.Note ?? (projected.Body as Joined)?.Name ?? "";
        s_applied.AddOrUpdate(text, 1, (_, count) => count + 1);
        return new($"{document?.Text}{text} {(projected.Body as Sold)?.Email} at {projected.Recorded.Position};");
    }
}

[Projection("trails")]
public sealed class TrailsByCommand : Trails;

[Projection("trails", Order = ProjectionOrder.ByRecord)]
public sealed class TrailsByRecord : Trails;

[Projection("trails", Order = ProjectionOrder.ByPartition)]
public sealed class TrailsByPartition : Trails;

/// <summary>One note moves its event to the document of another sale.</summary>
[Projection("trails")]
public sealed class StrayTrails : Trails
{
    public const string Stray = "stray";

    public override IEnumerable<string> KeysOf(ProjectedEvent projected) =>
        projected.Body is Sold { Note: Stray } ? ["1"] : base.KeysOf(projected);
}
