using System.Runtime.CompilerServices;

namespace Daybook.AspNetCore;

/// <summary>
/// The commands that an application creates from the user or the route. Its gateways do not serve them by default, because a client could
/// put any user into the body there. They are added while endpoints are mapped, and read only afterwards.
/// </summary>
internal static class ContextCommands
{
    // An application's services cannot be added to once it is built, so its set is attached to them.
    private static readonly ConditionalWeakTable<IServiceProvider, HashSet<Type>> s_ofApplications = [];

    public static HashSet<Type> Of(IServiceProvider application) => s_ofApplications.GetOrCreateValue(application);
}
