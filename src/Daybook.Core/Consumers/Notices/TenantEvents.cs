using Daybook.Core.Model;

namespace Daybook.Projections;

/// <summary>An event that is stored in a stream of the engine, but is about a name that may be a tenant's.</summary>
internal interface IAboutName
{
    /// <summary>Whether it concerns only the events of the stream with that name.</summary>
    bool IsAboutEvents => false;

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
        return projected.Body is IAboutName about && ScopeOfNotice(about, reserved) is { IsNone: false } other
            ? (other, projected with { Body = about.About(other.Local(about.Name())) })
            : (default, projected);
    }

    /// <summary>The scope of the name that an event of the engine is about; none for any other event.</summary>
    public static TenantScope ScopeOfNotice(object? body, ReservedKeys reserved) =>
        body is IAboutName about ? reserved.ScopeOf(about.Name()) : default;

    /// <summary>An event that names its tenant. Those that 0.2.0 recorded about a tenant do not, nor do appends to a stored name.</summary>
    public static RecordedEvent WithTenant(RecordedEvent recorded, object? body, ReservedKeys reserved) =>
        recorded.Metadata.Tenant is null && (reserved.ScopeOf(recorded).Tenant ?? ScopeOfNotice(body, reserved).Tenant) is { } tenant
            ? recorded with { Metadata = recorded.Metadata with { Tenant = tenant }, Attachment = new(recorded) }
            : recorded;
}
