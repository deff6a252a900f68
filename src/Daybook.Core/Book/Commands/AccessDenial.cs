using System.Security;
using Daybook.Core.Model;
using Microsoft.Extensions.Logging;

namespace Daybook;

/// <summary>
/// Recognizes failures of authorization. They are the only ones that a recorded outcome does not overrule
/// (docs/design/command-ids.md#recorded-outcomes). The failure of a behavior is an exception, or the reason of its rejection.
/// </summary>
internal static partial class AccessDenial
{
    /// <summary>Whether an exception from other code than a behavior denies access. Applications define their own types for that.</summary>
    public static bool Is(Exception failure) => IsExplicit(failure) || AuthorizationWords.Deny(failure.GetType().Name);

    /// <summary>Whether the failure of a behavior denies access.</summary>
    public static bool Is(object? failure, BehaviorRole behavior) => behavior.Authorizes || IsAmong(failure, [behavior]);

    /// <summary>Whether the failure of one of several behaviors denies access, whichever it was.</summary>
    public static bool IsAmong(object? failure, BehaviorRole[] behaviors) =>
        IsExplicit(failure) || (Array.Exists(behaviors, each => each.Declared is null) && AuthorizationWords.Suggest(NameOf(failure)));

    /// <summary>Reports an overruled failure that releases up to 0.2.0 take for a denial.</summary>
    public static void WarnIfFormer(object? failure, BehaviorRole[] behaviors, ILogger logger)
    {
        var name = NameOf(failure);
        foreach (var behavior in behaviors)
        {
            if (behavior.AuthorizedFormerly || (behavior.Declared is null && AuthorizationWords.SuggestedFormerly(name)))
                LogFormerDenial(logger, name, behavior.Type.Name);
        }
    }

    private static bool IsExplicit(object? failure) =>
        failure is "forbidden" or SecurityException or UnauthorizedAccessException or IAccessError { DeniesAccess: true };

    private static string? NameOf(object? failure) => failure is Exception ? failure.GetType().Name : failure as string;

    [LoggerMessage(2113, LogLevel.Warning, "A retry got its recorded outcome instead of the failure '{Failure}', which version 0.2.0 " +
        "takes for a denial of access. Mark the behavior {Behavior} with [Authorizes] or [Authorizes(false)]")]
    private static partial void LogFormerDenial(ILogger logger, string? failure, string behavior);
}
