using System.Reflection;
using System.Runtime.InteropServices;
using System.Runtime.Loader;

namespace Daybook.Cli.Aggregates;

/// <summary>Loads an application's assembly with what it needs. Daybook's own libraries are those of the tool,
/// and ASP.NET Core comes from the .NET installation.</summary>
/// <param name="path">The assembly of the application.</param>
internal sealed class ApplicationContext(string path) : AssemblyLoadContext(path)
{
    private readonly AssemblyDependencyResolver _files = new(path);

    public static Assembly LoadApplication(string path) => new ApplicationContext(path).LoadFromAssemblyPath(path);

    protected override Assembly? Load(AssemblyName assemblyName)
    {
        if (Default.Assemblies.Any(loaded => loaded.GetName().Name == assemblyName.Name) || IsOwn(assemblyName.Name!))
            return null;
        var file = _files.ResolveAssemblyToPath(assemblyName) ?? SharedFile(assemblyName.Name!);
        return file is null ? null : LoadFromAssemblyPath(file);
    }

    private static bool IsOwn(string name) => File.Exists(Path.Combine(AppContext.BaseDirectory, name + ".dll"));

    private static string? SharedFile(string name)
    {
        var runtime = Path.TrimEndingDirectorySeparator(RuntimeEnvironment.GetRuntimeDirectory());
        var web = Path.Combine(runtime, "..", "..", "Microsoft.AspNetCore.App", Path.GetFileName(runtime), name + ".dll");
        return File.Exists(web) ? Path.GetFullPath(web) : null;
    }
}
