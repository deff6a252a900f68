using System.Runtime.CompilerServices;

namespace Daybook;

/// <summary>Default bodies for interface members that were added after a release, so that older implementations still compile.</summary>
internal static class OlderImplementation
{
    [ThreadStatic]
    private static (object? Instance, string? Member) s_forwarding;

    /// <summary>The error for calling a member that has no sensible default.</summary>
    public static DaybookException Lacks(object instance, [CallerMemberName] string member = "") =>
        new(ErrorCode.InvalidArgument, $"'{instance.GetType().Name}' does not implement {member}. Add that member to the class.");

    /// <summary>Calls the older overload of a member. Each overload defaults to the other, so this detects a class with neither.</summary>
    public static T Forward<T>(object instance, Func<T> older, [CallerMemberName] string member = "")
    {
        var outer = s_forwarding;
        if (ReferenceEquals(outer.Instance, instance) && outer.Member == member)
            throw Lacks(instance, member);
        s_forwarding = (instance, member);
        try
        {
            return older();
        }
        finally
        {
            s_forwarding = outer;
        }
    }
}
