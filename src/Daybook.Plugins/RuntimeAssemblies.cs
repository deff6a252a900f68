using System.Reflection;
using System.Runtime.InteropServices;
using System.Runtime.Loader;

namespace Daybook.Plugins;

/// <summary>The assemblies of .NET, which every plugin gets from the host.</summary>
internal static class RuntimeAssemblies
{
    /// <summary>A self-contained single-file host has them in its bundle, mixed with its own, and not on disk.</summary>
    private static readonly bool s_areBundled = typeof(object).Assembly.Location.Length == 0;

    public static bool Contain(string name) => File.Exists(Path.Combine(RuntimeEnvironment.GetRuntimeDirectory(), name + ".dll"))
        || (s_areBundled && HasRuntimeName(name) && CanLoad(name));

    private static bool HasRuntimeName(string name) => name.Split('.')
        is ["System", ..] or ["Microsoft", "CSharp" or "VisualBasic" or "Win32", ..] or ["mscorlib" or "netstandard" or "WindowsBase"];

    private static bool CanLoad(string name)
    {
        try
        {
            AssemblyLoadContext.Default.LoadFromAssemblyName(new AssemblyName { Name = name });
            return true;
        }
        catch (FileNotFoundException)
        {
            return false;
        }
    }
}
