using System.Security;
using Daybook.Core.Model;

namespace Daybook;

/// <summary>
/// Recognizes failures of authorization. They are the only ones that a recorded outcome does not overrule
/// (docs/design/command-ids.md#recorded-outcomes). The failure of a behavior is an exception, or the reason of its rejection.
/// </summary>
internal static class AccessDenial
{
    /// <summary>Whether an exception from other code than a behavior denies access. Applications define their own types for that.</summary>
    public static bool Is(Exception failure) => IsExplicit(failure) || AuthorizationWords.Deny(failure.GetType().Name);

    /// <summary>Whether the failure of a behavior denies access.</summary>
    public static bool Is(object? failure, BehaviorRole behavior) => behavior.Authorizes || IsAmong(failure, [behavior]);

    /// <summary>Whether the failure of one of several behaviors denies access, whichever it was.</summary>
    public static bool IsAmong(object? failure, BehaviorRole[] behaviors) =>
        IsExplicit(failure) || (Array.Exists(behaviors, each => each.Declared is null) && AuthorizationWords.Suggest(NameOf(failure)));

    private static bool IsExplicit(object? failure) =>
        failure is "forbidden" or SecurityException or UnauthorizedAccessException or IAccessError { DeniesAccess: true };

    private static string? NameOf(object? failure) => failure is Exception ? failure.GetType().Name : failure as string;
}
