namespace Daybook.Projections;

/// <summary>A projection whose version is a hash of its code, and so does not tell which of two versions is the later one.</summary>
internal interface IComputedProjection
{
    ProjectionId Id { get; }

    /// <summary>The version that 0.6.0 gives the same code. Readers see it until this one is complete.</summary>
    int FormerVersion { get; }

    /// <summary>Whether that version must stay afterwards, because a rollback needs it.</summary>
    bool KeepsFormer { get; }
}

/// <summary>Sinks, including those of applications, ask <see cref="ProjectionId.Of"/> about a projection's class. While one opens a
/// projection, that gives the version that the book has chosen for it.</summary>
internal static class ComputedProjections
{
    /// <summary>Computed versions have nine digits.</summary>
    public const int LeastVersion = 100_000_000;

    /// <summary>The version of changed code ends with the last three digits of the declared version.</summary>
    public const int DeclaredVersions = 1000;

    private const uint Versions = 900_000_000;

    [ThreadStatic]
    private static (Type? Class, ProjectionId Id) t_opening;

    public static int VersionOf(uint hash) => LeastVersion + (int)(hash % Versions);

    /// <summary>A version for code that differs from the first one with its declared version.</summary>
    public static int VersionOf(uint hash, int declared) =>
        (VersionOf(hash) / DeclaredVersions * DeclaredVersions) + (declared % DeclaredVersions);

    /// <summary>Whether a stored version can belong to a class with a declared name and version.</summary>
    public static bool IsVersionOf(ProjectionId stored, ProjectionId declared) => stored == declared || (stored.Name == declared.Name
        && stored.Version >= LeastVersion && stored.Version % DeclaredVersions == declared.Version % DeclaredVersions);

    public static ProjectionId? IdOf(Type projection) => t_opening.Class == projection ? t_opening.Id : null;

    public static T Open<T>(Type projection, ProjectionId id, Func<T> open)
    {
        var outer = t_opening;
        t_opening = (projection, id);
        try
        {
            return open();
        }
        finally
        {
            t_opening = outer;
        }
    }
}
