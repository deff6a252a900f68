using System.Reflection;

namespace Daybook.Plugins;

/// <summary>The version of Daybook in this process. It refuses plugins that need a later one.</summary>
internal static class HostVersion
{
    private static readonly AssemblyName s_contracts = typeof(IPlugin).Assembly.GetName();

    public static Version Value => s_contracts.Version!;

    /// <summary>Checks the version that a manifest asks for.</summary>
    /// <returns>Null if the host is recent enough.</returns>
    public static string? ReasonToRefuse(Version needed) => needed > s_contracts.Version
        ? $"it requires Daybook {needed} or later, and this is {s_contracts.Version!.ToString(3)}; upgrade the host"
        : null;

    /// <summary>Checks an assembly that a plugin was compiled against, in case its manifest understates what it needs.</summary>
    /// <returns>Null if the host is recent enough, or the assembly is not Daybook's.</returns>
    public static string? ReasonToRefuse(AssemblyName reference) =>
        reference.Name == s_contracts.Name && reference.Version > s_contracts.Version
            ? $"it was compiled against Daybook {reference.Version!.ToString(3)}, and this is {s_contracts.Version!.ToString(3)}; " +
                "upgrade the host, or compile the plugin against the host's version"
            : null;
}
