using System.Globalization;
using System.Security.Claims;
using Microsoft.AspNetCore.Http;

namespace Daybook.AspNetCore;

/// <summary>The command id that an idempotency key stands for.</summary>
/// <param name="Id">The id.</param>
/// <param name="Former">The id that releases up to 0.1.0 derived, which ignored the tenant; null if it is the same.</param>
internal readonly record struct RequestKey(CommandId Id, CommandId? Former)
{
    private const int MaxLength = 200;

    /// <summary>Whether the client gave the id itself, so that it may be another user's.</summary>
    public bool IsGuid { get; private init; }

    /// <summary>The tenant that a gateway recorded with the former id; null outside of a gateway.</summary>
    private string? FormerTenant { get; init; }

    /// <summary>The ids under which the command may be recorded.</summary>
    public CommandId[] Ids => Former is { } former ? [Id, former] : [Id];

    /// <summary>Reads the key. Until the calling async method returns, a command that is sent with it belongs to the user.</summary>
    /// <exception cref="HttpProblemException">400: the header is missing, empty or too long, or there are several.</exception>
    public static RequestKey Of(HttpRequest request, string? tenant)
    {
        const string Header = CommandHeaders.IdempotencyKey;
        var values = request.Headers[Header];
        if (values.Count == 0)
            throw new HttpProblemException(StatusCodes.Status400BadRequest, "Header missing",
                $"The header '{Header}' is required. Send a GUID or other string, and use the same value for every retry of a command.");
        var key = values.Count != 1 ? "" : values[0] is ['"', .. var quoted, '"'] ? quoted : values[0]!;
        if (key.Length is 0 or > MaxLength)
            throw CommandHeaders.Malformed(Header, $"a single value of 1 to {MaxLength} characters", values.ToString());
        if (Guid.TryParse(key, out var id))
            return id != Guid.Empty ? OfGuid(new CommandId(id), request) : throw CommandHeaders.Malformed(Header, "a non-empty GUID", key);
        var sender = SenderOf(request.HttpContext.User);
        var gateway = ServedBook.OptionsOf(request.HttpContext);
        var isScoped = gateway is { SeparatesTenants: true }; // the book separates the ids then
        return isScoped || string.IsNullOrEmpty(tenant) ? new(CommandId.From(sender, key), null) : new(
            CommandId.From(string.Create(CultureInfo.InvariantCulture, $"tenant/{tenant.Length}/{tenant}/{sender}"), key),
            CommandId.From(sender, key)) { FormerTenant = gateway is null ? null : tenant };
    }

    /// <summary>The id. Until the calling async method returns, the book looks up the former id of commands sent with it.</summary>
    public CommandId Announce()
    {
        if (Former is { } former)
            CommandGateway.SetFormerId(Id, former, FormerTenant);
        return Id;
    }

    /// <summary>The options with which to look for the record under one of the <see cref="Ids"/>.</summary>
    public CommandOptions RecordedWith(CommandId id, CommandOptions options) =>
        id == Former && FormerTenant is { } tenant ? options with { Tenant = tenant } : options;

    /// <summary>What identifies a user, or else a client application; null if nothing does.</summary>
    public static string? IdOf(ClaimsPrincipal user) =>
        (user.FindFirst(ClaimTypes.NameIdentifier) ?? user.FindFirst("sub"))?.Value ?? user.Identity?.Name
        ?? (user.FindFirst("oid") ?? user.FindFirst("client_id") ?? user.FindFirst("azp"))?.Value;

    /// <summary>Unlike a text key, it cannot be scoped to the user, because the client may look the command up by it.</summary>
    private static RequestKey OfGuid(CommandId id, HttpRequest request)
    {
        if (IdOf(request.HttpContext.User) is { } user)
            CommandGateway.SetSender(id, user);
        return new(id, null) { IsGuid = true };
    }

    private static string SenderOf(ClaimsPrincipal user) => IdOf(user) is { } name ? $"http/{name}" : "http";
}
