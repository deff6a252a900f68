namespace Daybook.Servers.Packages;

/// <summary>A recorded result of a release that is different today, on purpose.</summary>
/// <param name="Release">The name of the release.</param>
/// <param name="Program">The section in its <see cref="ReleaseResults"/>.</param>
/// <param name="Was">The recorded line.</param>
/// <param name="Is">The line that the program gives today.</param>
/// <param name="Documented">Words of <c>docs/CHANGELOG.md</c> that tell users about it.</param>
public sealed record KnownChange(string Release, string Program, string Was, string Is, string Documented)
{
    /// <summary>Add one only if users gain from the change.</summary>
    public static IReadOnlyList<KnownChange> All { get; } = [];
}
