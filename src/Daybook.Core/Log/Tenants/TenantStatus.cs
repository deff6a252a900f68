using System.Text.Json;
using System.Text.Json.Serialization;

namespace Daybook;

/// <summary>The lifecycle state of a tenant.</summary>
[JsonConverter(typeof(JsonStringEnumConverter<TenantState>))]
public enum TenantState
{
    /// <summary>The tenant accepts commands.</summary>
    Active,

    /// <summary>
    /// The tenant is becoming read-only. Daybook is stopping its commands and timers, or waiting for reactions to finish handling its
    /// events.
    /// </summary>
    Suspending,

    /// <summary>The tenant is read-only, and its timers are paused.</summary>
    Suspended,

    /// <summary>The tenant accepts no requests, and its data is being removed. This cannot be undone.</summary>
    Deleting,

    /// <summary>The tenant's data has been removed, and its name cannot be reused.</summary>
    Deleted,
}

/// <summary>A tenant of a book, and the progress of its suspension or deletion.</summary>
public sealed record TenantStatus
{
    /// <summary>The tenant's name.</summary>
    public required string Name { get; init; }

    /// <summary>The tenant's lifecycle state.</summary>
    public TenantState State { get; init; }

    /// <summary>When an operator suspended or deleted the tenant; null for an active tenant.</summary>
    public DateTimeOffset? Since { get; init; }

    /// <summary>
    /// What the tenant's suspension or deletion is working on, or null if nothing: <c>commands</c>, <c>reactions</c>, <c>journals</c>
    /// (stored events), <c>keys</c> (encryption keys) or <c>read models</c>.
    /// </summary>
    public string? Step { get; init; }

    /// <summary>The progress of the current step of suspending or deleting the tenant, from 0 to 100.</summary>
    public int Percent { get; init; }

    /// <summary>The error that is blocking the tenant's suspension or deletion, or null if there is none. Daybook keeps retrying.</summary>
    public string? Error { get; init; }
}

[JsonSourceGenerationOptions(JsonSerializerDefaults.Web)]
[JsonSerializable(typeof(IReadOnlyList<TenantStatus>))]
internal sealed partial class TenantStatusJson : JsonSerializerContext;
