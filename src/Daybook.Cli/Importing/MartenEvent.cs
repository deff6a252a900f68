namespace Daybook.Cli.Importing;

/// <summary>An event as Marten stores it.</summary>
/// <param name="Sequence">Its number in the store.</param>
/// <param name="Id">Its id.</param>
/// <param name="Stream">Where it belongs.</param>
/// <param name="Version">Its number in the stream.</param>
/// <param name="Type">The alias of its type.</param>
/// <param name="Json">The body, as PostgreSQL writes <c>jsonb</c>.</param>
/// <param name="Time">When it was appended.</param>
internal sealed record MartenEvent(long Sequence, Guid Id, MartenStream Stream, long Version, string Type, byte[] Json, DateTimeOffset Time)
{
    /// <summary>Whether its tenant is part of its stream's identity.</summary>
    public bool HasStreamOfTenant { get; init; }

    /// <summary>The same for all events of a stream, even if several tenants have appended to it.</summary>
    public MartenStream Identity => HasStreamOfTenant ? Stream : Stream with { Tenant = null };

    public string? CausationId { get; init; }

    public string? CorrelationId { get; init; }

    public string? User { get; init; }

    public bool IsArchived { get; init; }

    /// <summary>The headers as a JSON object; null for none.</summary>
    public string? Headers { get; init; }
}

/// <summary>A stream of a Marten store.</summary>
/// <param name="Tenant">Its tenant; null for the default one.</param>
/// <param name="Id">Its id as text: a GUID in lower case with hyphens, or the application's key.</param>
/// <param name="Type">The alias of its aggregate; empty when it was started without one.</param>
internal readonly record struct MartenStream(string? Tenant, string Id, string Type);
