using System.Diagnostics;

namespace Daybook.Diagnostics;

/// <summary>Describes a span before it starts, so that a sampler sees its tags and links.</summary>
internal sealed record SpanPlan(SafeActivitySource Source, string Name, ActivityKind Kind)
{
    /// <summary>The stored id of the parent; the current activity then becomes a link. If null, that activity is the parent.</summary>
    public string? Parent { get; init; }

    /// <summary>Whether the current activity is ignored, because the work is no part of what happened to start it.</summary>
    public bool IsRoot { get; init; }

    public IEnumerable<KeyValuePair<string, object?>> Tags { get; init; } = [];

    public IEnumerable<ActivityLink> Links { get; init; } = [];

    /// <summary>Work that is cancelled by this token has not failed.</summary>
    public CancellationToken Stopping { get; init; }
}
