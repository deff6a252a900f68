using Daybook.Projections;

namespace Daybook.Testing.Tests.Lives;

/// <summary>A hash of movements and readings that depends on their sequence.</summary>
public sealed record Digest(int Count, int Hash)
{
    public static string NameOf(RecordedEvent recorded) => $"{recorded.Stream}@{recorded.Version}";

    public static bool Includes(RecordedEvent recorded) =>
        recorded.Type is "life.moved" or "life.measured" && History.IsFollowed(recorded.Stream);

    public static Digest? Of(IEnumerable<string> events) => events.Aggregate(default(Digest), After);

    public static Digest After(Digest? before, string next) =>
        new((before?.Count ?? 0) + 1, next.Aggregate(before?.Hash ?? 0, (hash, each) => unchecked((hash * 1_000_003) + each)));
}

public sealed record CommandDigest(Digest Value);

public sealed record RecordDigest(Digest Value);

[Projection(Name, Types = ["life.moved", "life.measured"])]
internal sealed class CommandDigests(Outside outside) : IDocumentProjection<CommandDigest>
{
    public const string Name = "commands";

    public IEnumerable<string> KeysOf(ProjectedEvent projected) => Digest.Includes(projected.Recorded) ? [Name] : [];

    public CommandDigest? Apply(string key, CommandDigest? document, ProjectedEvent projected) =>
        outside.DigestPassesPoison && outside.PoisonsDigests ? document
            : new(Digest.After(document?.Value, outside.NameOf(projected.Recorded)));
}

[Projection(Name, Types = ["life.moved", "life.measured"], Order = ProjectionOrder.ByRecord)]
internal sealed class RecordDigests(Outside outside) : IDocumentProjection<RecordDigest>
{
    public const string Name = "records";

    public IEnumerable<string> KeysOf(ProjectedEvent projected) => Digest.Includes(projected.Recorded) ? [Name] : [];

    public RecordDigest? Apply(string key, RecordDigest? document, ProjectedEvent projected) =>
        new(Digest.After(document?.Value, outside.NameOf(projected.Recorded)));
}
