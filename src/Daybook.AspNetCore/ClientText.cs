using System.Text.RegularExpressions;

namespace Daybook.AspNetCore;

/// <summary>
/// Removes keys, unique values and facts about other senders from the engine's messages, which are written for developers. A key may hold
/// a tenant or a user that the client never sent. Messages are recognized by their text, which is all that a recorded rejection has.
/// </summary>
/// <remarks>A key can contain quotes, so each pattern extends to the last place where it could end.</remarks>
internal static partial class ClientText
{
    /// <summary>The sentence of a rejection. Those that the application wrote are not changed.</summary>
    /// <param name="rejected">The rejection.</param>
    /// <param name="showsKeys">Whether the command's keys are the client's own.</param>
    public static string Of(Outcome.Rejected rejected, bool showsKeys) => rejected switch
    {
        { Detail: null } => rejected.Reason,
        { Reason: "not-found", Detail: var text } when !showsKeys && Absent().IsMatch(text) =>
            Absent().Replace(text, "There is no such $1."),
        { Reason: "forgotten", Detail: var text } when text.StartsWith("The data subject '", StringComparison.Ordinal) =>
            "The person was forgotten, so no personal data about them can be stored. A person who comes back needs a new id.",
        { Detail: var text } => Duplicate().Replace(text, "$1 has this $2."),
    };

    /// <summary>The message of an error that the client has caused.</summary>
    public static string Of(DaybookException error) => error.Code switch
    {
        ErrorCode.CommandIdReused when error.Message.Contains(" belongs to appended or imported events,", StringComparison.Ordinal) =>
            $"This '{CommandHeaders.IdempotencyKey}' belongs to appended or imported events. If this is a retry, the request may have " +
            "taken effect: do not resend it with a new key. Read the current state to check. This attempt wrote nothing.",
        ErrorCode.CommandIdReused when error.Message.StartsWith("The id ", StringComparison.Ordinal) =>
            $"This '{CommandHeaders.IdempotencyKey}' was already used for a different request. Use a new key; nothing was written.",
        ErrorCode.Truncated when QuotedKey().IsMatch(error.Message) => "Events that this request needs have been deleted.",
        _ => QuotedKey().Replace(error.Message, "'$1…'"),
    };

    [GeneratedRegex(@"^'([^/]+)/.*' does not exist\.$", RegexOptions.Singleline)]
    private static partial Regex Absent();

    [GeneratedRegex(@"^(Another '[^']+') has the (\S+) '.*'\.$", RegexOptions.Singleline)]
    private static partial Regex Duplicate();

    /// <summary>A stream name, whose category is kept, or a key alone.</summary>
    [GeneratedRegex(@"(?:(?<=The key )'|(?<!\S)'([^\s'/]+/)).*'", RegexOptions.Singleline)]
    private static partial Regex QuotedKey();
}
