using System.Security.Claims;
using Microsoft.AspNetCore.Http;

namespace Daybook.AspNetCore;

/// <summary>Reads a command's id and options from HTTP request headers.</summary>
public static class CommandHeaders
{
    /// <summary>
    /// The name of the HTTP header, <c>Idempotency-Key</c>, that identifies a command so that a retry does not run it twice.
    /// </summary>
    public const string IdempotencyKey = "Idempotency-Key";

    /// <summary>
    /// The name of the HTTP header, <c>X-Correlation-Id</c>, with the id that all commands and events of one workflow share.
    /// </summary>
    public const string CorrelationId = "X-Correlation-Id";

    /// <summary>
    /// The name of the HTTP header, <c>X-Causation-Id</c>, with the id of the message or command that caused this command.
    /// </summary>
    public const string CausationId = "X-Causation-Id";

    /// <summary>Gets the command id from the <c>Idempotency-Key</c> header.</summary>
    /// <remarks>
    /// <para>A GUID is used unchanged. Any other text, of up to 200 characters, is scoped to the authenticated user and the tenant. The
    /// tenant comes from <see cref="DaybookHttpOptions.TenantOf"/> if a gateway sets that, and otherwise from the
    /// <see cref="DaybookHttpOptions.TenantHeader"/> header.</para>
    /// <para>Call it in the method that sends the command. Then another user who sends the same GUID gets
    /// <see cref="ErrorCode.CommandIdReused"/>, and a retry is also recognized if a release up to 0.1.0 recorded the command under an id
    /// that ignored the tenant. If the command contains its id, use <see cref="IdOfAsync"/>.</para>
    /// </remarks>
    /// <exception cref="HttpProblemException">400: the header is missing, empty or too long, or there are several.</exception>
    public static CommandId IdOf(HttpRequest request)
    {
        ArgumentNullException.ThrowIfNull(request);
        return RequestKey.Of(request, ServedBook.KeyScopeOf(request.HttpContext)).Announce();
    }

    /// <summary>
    /// Gets the command id from the <c>Idempotency-Key</c> header. Use it instead of <see cref="IdOf"/> if you need the id to construct the
    /// command, or if your endpoint sets the command's tenant itself.
    /// </summary>
    /// <param name="request">The request.</param>
    /// <param name="options">The options that the command will be sent with. The key belongs to their tenant, if they have one.</param>
    /// <param name="commandOf">Makes the command for an id, to find out whether an earlier release has recorded it.</param>
    /// <exception cref="HttpProblemException">400: the header is missing, empty or too long, or there are several.</exception>
    /// <exception cref="DaybookException">The book cannot be asked at the moment.</exception>
    public static ValueTask<CommandId> IdOfAsync(HttpRequest request, CommandOptions options, Func<CommandId, object> commandOf)
    {
        ArgumentNullException.ThrowIfNull(request);
        ArgumentNullException.ThrowIfNull(options);
        ArgumentNullException.ThrowIfNull(commandOf);
        var key = RequestKey.Of(request, options.Tenant ?? ServedBook.KeyScopeOf(request.HttpContext));
        return new CommandRetries(request.HttpContext, key, options).IdAsync(commandOf);
    }

    /// <summary>
    /// Creates command options from the optional headers <c>If-Match</c>, <c>If-None-Match</c> (RFC 9110), <see cref="CorrelationId"/> and
    /// <see cref="CausationId"/>.
    /// </summary>
    /// <remarks>
    /// The options include the authenticated user if the gateway sets <see cref="DaybookHttpOptions.RecordUser"/>, and the projections from
    /// <see cref="ProjectionConventions.WaitForProjections"/>.
    /// </remarks>
    /// <exception cref="HttpProblemException">400: a precondition is neither <c>*</c> nor a list of entity tags.</exception>
    public static CommandOptions OptionsOf(HttpRequest request)
    {
        ArgumentNullException.ThrowIfNull(request);
        return OptionsOf(request, tenant: null);
    }

    internal static CommandOptions OptionsOf(HttpRequest request, string? tenant) => new()
    {
        ExpectedVersion = EntityTags.ExpectedBy(request.HttpContext),
        CorrelationId = TextOf(request, CorrelationId),
        CausationId = TextOf(request, CausationId),
        Tenant = tenant,
        WaitFor = ProjectionConventions.WaitedAt(request.HttpContext),
        User = UserOf(request.HttpContext),
    };

    /// <summary>The user to record; null for none.</summary>
    internal static string? UserOf(HttpContext context) =>
        ServedBook.OptionsOf(context) is { RecordUser: true } ? UserOf(context.User) : null;

    /// <summary>Ignores the claims of identities that are not authenticated.</summary>
    private static string? UserOf(ClaimsPrincipal user) =>
        RequestKey.IdOf(new ClaimsPrincipal(user.Identities.Where(identity => identity.IsAuthenticated))) is { Length: > 0 } id ? id : null;

    /// <summary>The text of a header; null when it is missing or empty.</summary>
    internal static string? TextOf(HttpRequest request, string header) => request.Headers[header].ToString() is { Length: > 0 } text ? text
        : null;

    internal static HttpProblemException Malformed(string header, string expected, string actual) =>
        new(StatusCodes.Status400BadRequest, "Header malformed", $"The header '{header}' must contain {expected}; it was '{actual}'.");
}
