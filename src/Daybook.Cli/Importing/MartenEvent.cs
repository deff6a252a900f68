namespace Daybook.Cli.Importing;

/// <summary>An event as Marten stores it.</summary>
/// <param name="Sequence">Its number in the store.</param>
/// <param name="Id">Its id.</param>
/// <param name="Stream">Where it belongs.</param>
/// <param name="Version">Its number in the stream.</param>
/// <param name="Type">Its type.</param>
/// <param name="Json">The body, as PostgreSQL writes <c>jsonb</c>.</param>
/// <param name="Time">When it was appended.</param>
internal sealed record MartenEvent(
    long Sequence, Guid Id, MartenStream Stream, long Version, MartenType Type, byte[] Json, DateTimeOffset Time)
{
    /// <summary>Whether its tenant is part of its stream's identity.</summary>
    public bool HasStreamOfTenant { get; init; }

    /// <summary>The same for all events of a stream, even if several tenants have appended to it or it was restarted.</summary>
    public MartenStream Identity => new(HasStreamOfTenant ? Stream.Tenant : null, Stream.Id, MartenStream.AliasOf(Stream.Type));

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
/// <param name="Type">Its key in the mapping file: the alias of its aggregate, which is empty if it was started without one, and possibly
/// <see cref="BeforeRestart"/>.</param>
internal readonly record struct MartenStream(string? Tenant, string Id, string Type)
{
    /// <summary>Marks the archived events of a stream that has live ones too. Marten's state comes only from the live ones.</summary>
    public const string BeforeRestart = " (before restart)";

    public static string AliasOf(string type) =>
        type.EndsWith(BeforeRestart, StringComparison.Ordinal) ? type[..^BeforeRestart.Length] : type;
}

/// <summary>The type of an event in a Marten store.</summary>
/// <param name="Alias">Its alias.</param>
/// <param name="Class">Its class and assembly, without versions; empty if none is stored.</param>
internal readonly record struct MartenType(string Alias, string Class)
{
    /// <summary>Its key in the mapping file if the alias is not enough.</summary>
    public string Key => $"{Alias} ({Class})";
}
