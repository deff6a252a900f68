using Daybook.Core.Model;

namespace Daybook.Projections;

/// <summary>An event that is stored in a stream of the engine, but is about a name that may be a tenant's.</summary>
internal interface IAboutName
{
    StreamId Name();

    /// <summary>The same event about another name.</summary>
    object About(StreamId name);
}

/// <summary>Presents events to document projections and reactions as they would be in a book with one tenant.</summary>
internal static class TenantEvents
{
    /// <summary>Which keys belong to tenants in the book of an event.</summary>
    public static ReservedKeys ReservedOf(ProjectedEvent projected) => new(projected.AllowedPrefixes);

    /// <summary>The scope of an event, and the event with the names that its tenant uses.</summary>
    public static (TenantScope Scope, ProjectedEvent Local) Open(ProjectedEvent projected)
    {
        var reserved = ReservedOf(projected);
        if (reserved.ScopeOf(projected.Recorded) is { IsNone: false } scope)
            return (scope, projected with { Recorded = scope.Local(projected.Recorded) });
        return projected.Body is IAboutName about && reserved.ScopeOf(about.Name()) is { IsNone: false } other
            ? (other, projected with { Body = about.About(other.Local(about.Name())) })
            : (default, projected);
    }
}
