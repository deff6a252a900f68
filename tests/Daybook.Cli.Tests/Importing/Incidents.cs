using Marten.Events.Aggregation;

namespace Daybook.Cli.Tests.Importing;

/// <summary>The names are Marten's aliases, so the mapping file that the tool writes needs no change.</summary>
[EventType("incident_logged")]
public sealed record IncidentLogged(decimal NetCost, IncidentSite Site, Dictionary<string, int> Parts);

[EventType("incident_noted")]
public sealed record IncidentNoted(string Text);

[EventType("incident_closed")]
public sealed record IncidentClosed;

public sealed record IncidentSite(string PostCode);

/// <summary>One class for Marten and the book. Only Marten's projection knows that closing deletes it.</summary>
public sealed class SiteIncident
{
    public Guid Id { get; set; }

    public decimal NetCost { get; set; }

    public IncidentSite? Site { get; set; }

    public Dictionary<string, int> Parts { get; set; } = [];

    public List<string> Notes { get; set; } = [];

    public static SiteIncident Create(IncidentLogged e) => new() { NetCost = e.NetCost, Site = e.Site, Parts = new(e.Parts) };

    public void Apply(IncidentNoted e) => Notes.Add(e.Text);
}

public sealed partial class SiteIncidentProjection : SingleStreamProjection<SiteIncident, Guid>
{
    public SiteIncidentProjection() => DeleteEvent<IncidentClosed>();

    public static SiteIncident Create(IncidentLogged e) => SiteIncident.Create(e);

    public static void Apply(IncidentNoted e, SiteIncident incident) => incident.Apply(e);
}

/// <summary>Marten's form of a class that keeps an event's time and version.</summary>
public sealed class StampedIncident
{
    public Guid Id { get; set; }

    public int Version { get; set; }

    public DateTimeOffset NotedAt { get; set; }

    public long NotedIn { get; set; }

    public static StampedIncident Create(IncidentLogged e) => new();

    public void Apply(JasperFx.Events.IEvent<IncidentNoted> e)
    {
        NotedAt = e.Timestamp;
        NotedIn = e.Version;
    }
}

/// <summary>The same class for the book.</summary>
[Aggregate("stamped-incident")]
public sealed class PortedIncident
{
    public Guid Id { get; set; }

    public int Version { get; set; }

    public DateTimeOffset NotedAt { get; set; }

    public long NotedIn { get; set; }

    public static PortedIncident Create(IncidentLogged e) => new();

    public void Apply(IncidentNoted e, EventContext context)
    {
        NotedAt = context.Metadata.Time;
        NotedIn = context.Version.Value;
    }
}

/// <summary>Another class for the book. It keeps its notes in a sorted set, and cannot fold an empty one.</summary>
[Aggregate("case")]
public sealed class IncidentCase
{
    public decimal NetCost { get; set; }

    public SortedSet<string> Notes { get; set; } = [];

    public int Edits { get; set; }

    public static IncidentCase Create(IncidentLogged e) => new() { NetCost = e.NetCost };

    public void Apply(IncidentNoted e)
    {
        Notes.Add(e.Text.Length > 0 ? e.Text : throw new InvalidOperationException("The note is empty."));
        Edits++;
    }
}
