namespace Daybook;

/// <summary>
/// The id that earlier releases derived from the idempotency key of the current request. It flows with the execution context, because
/// applications pass on only the current id, and a command that was recorded under the former one must not take effect again.
/// </summary>
internal static class FormerIds
{
    private static readonly AsyncLocal<Pair?> s_current = new();

    /// <summary>The former id of a command; null when it has none.</summary>
    public static FormerId? Of(CommandId id) => s_current.Value is { } pair && pair.Id == id ? pair.Former : null;

    /// <summary>Holds until the calling async method returns.</summary>
    public static void Set(CommandId id, FormerId former) => s_current.Value = new Pair(id, former);

    /// <inheritdoc cref="Set"/>
    public static void Clear() => s_current.Value = null;

    private sealed record Pair(CommandId Id, FormerId Former);
}

/// <summary>How an earlier release would have recorded a command.</summary>
/// <param name="Id">Its id.</param>
/// <param name="Tenant">The tenant of its key, which gateways recorded even if it came from a header; null for that of its options.</param>
internal sealed record FormerId(CommandId Id, string? Tenant)
{
    /// <summary>The options with which to look for that record.</summary>
    public CommandOptions Recorded(CommandOptions options) => Tenant is null ? options : options with { Tenant = Tenant };
}
