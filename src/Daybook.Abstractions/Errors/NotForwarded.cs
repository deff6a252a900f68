using System.Runtime.CompilerServices;

namespace Daybook;

/// <summary>The default body of an interface member that an application's decorator or test double may leave out.</summary>
internal static class NotForwarded
{
    public static DaybookException By(object instance, [CallerMemberName] string member = "") =>
        new(ErrorCode.InvalidArgument, $"'{instance.GetType().Name}' does not implement {member}. Add that member to the class.");
}
