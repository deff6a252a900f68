using System.Globalization;

namespace Daybook;

/// <summary>Derives the id that the HTTP gateway gives an idempotency key. Stored ids depend on it, so it never changes.</summary>
internal static class HttpKeys
{
    /// <param name="key">A GUID, which is the id, or a text.</param>
    /// <param name="user">The authenticated sender; null for none.</param>
    /// <param name="tenant">The request's tenant; null for none, and for a gateway that separates tenants.</param>
    public static CommandId IdOf(string key, string? user, string? tenant)
    {
        if (Guid.TryParse(key, out var id))
            return new CommandId(id);
        var sender = user is null ? "http" : $"http/{user}";
        if (!string.IsNullOrEmpty(tenant))
            sender = string.Create(CultureInfo.InvariantCulture, $"tenant/{tenant.Length}/{tenant}/{sender}");
        return CommandId.From(sender, key);
    }
}
