using System.Runtime.CompilerServices;

namespace Daybook.AspNetCore;

/// <summary>Creates the <see cref="RequestReceipt"/> of a request.</summary>
internal static class Receipts
{
    // Weak, so that the types of a plugin can leave memory.
    private static readonly ConditionalWeakTable<Type, StrongBox<RequestPrivacy>> s_privacy = [];

    public static RequestPrivacy PrivacyOf(Type body, Type command) =>
        (RequestPrivacy)Math.Max((int)PrivacyOf(body), (int)PrivacyOf(command));

    public static RequestPrivacy PrivacyOf(Type type) => s_privacy.GetValue(type, static each => new(
        CommandGateway.MayHoldPersonalData(each, onlyMarks: true) ? RequestPrivacy.Marked
        : CommandGateway.MayHoldPersonalData(each) ? RequestPrivacy.Unknown
        : RequestPrivacy.None)).Value;

    /// <summary>Call it after the route's function, which decides what counts of the context.</summary>
    /// <param name="request">The request.</param>
    /// <param name="body">Its body.</param>
    /// <param name="identity">The application's text for it, if any.</param>
    public static RequestReceipt Of(HttpCommandContext request, BufferedBody body, string? identity)
    {
        var headers = request.EndWatch();
        return identity is not null ? new(RequestHashes.Of(request.Http, identity), null) : new(RequestHashes.Of(request.Http, body), null)
        {
            Context = headers is null ? 0 : RequestHashes.OfContext(request.Http, headers),
        };
    }

    /// <summary>The address of a command that is not decided yet; null if the application cannot compute one for it.</summary>
    public static string? TryAddress<TState, TCommand>(Func<TState, TCommand, string>? created, TState state, TCommand command)
    {
        try
        {
            return created?.Invoke(state, command);
        }
        catch (Exception e) when (e is not OutOfMemoryException)
        {
            return null; // the handler may reject the command, and otherwise the function is called again
        }
    }
}
