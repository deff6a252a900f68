using System.Text.Json;
using System.Text.Json.Serialization;

namespace Daybook;

/// <summary>Whether a tenant can be used.</summary>
[JsonConverter(typeof(JsonStringEnumConverter<TenantState>))]
public enum TenantState
{
    /// <summary>It accepts commands.</summary>
    Active,

    /// <summary>Its commands and timers are being stopped, or reactions are still handling its events.</summary>
    Suspending,

    /// <summary>It can be read, but accepts no commands, and its timers wait.</summary>
    Suspended,

    /// <summary>It accepts nothing, and its data is being removed. This cannot be undone.</summary>
    Deleting,

    /// <summary>Its data is gone, and its name cannot be used again.</summary>
    Deleted,
}

/// <summary>A tenant of a book, and the progress of its suspension or deletion.</summary>
public sealed record TenantStatus
{
    /// <summary>The tenant's name.</summary>
    public required string Name { get; init; }

    /// <summary>Whether it can be used.</summary>
    public TenantState State { get; init; }

    /// <summary>When an operator suspended or deleted it; null for an active tenant.</summary>
    public DateTimeOffset? Since { get; init; }

    /// <summary>The step in progress: <c>commands</c>, <c>reactions</c>, <c>journals</c>, <c>keys</c> or <c>read models</c>; null if there
    /// is none.</summary>
    public string? Step { get; init; }

    /// <summary>How much of that step is done, from 0 to 100.</summary>
    public int Percent { get; init; }

    /// <summary>Why that step makes no progress; null if it does. The book keeps trying.</summary>
    public string? Error { get; init; }
}

[JsonSourceGenerationOptions(JsonSerializerDefaults.Web)]
[JsonSerializable(typeof(IReadOnlyList<TenantStatus>))]
internal sealed partial class TenantStatusJson : JsonSerializerContext;
