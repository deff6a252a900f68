using Daybook.Servers.Debian;
using Daybook.Servers.Processes;

namespace Daybook.Servers.ObjectStores;

/// <summary>Packages with programs that tests run. The first test that needs one installs it for all test projects.</summary>
internal static class InstalledPackage
{
    /// <summary>Makes sure that a package for Node.js is there.</summary>
    /// <returns>Its folder.</returns>
    /// <exception cref="MissingToolException">It is not there and cannot be installed.</exception>
    internal static async Task<string> FromNpmAsync(string name, string version)
    {
        await DebianTool.RequireAsync("npm", "npm");
        var installed = await RequireAsync("npm", $"{name}@{version}", (package, folder) =>
            ["install", package, "--prefix", folder, "--no-audit", "--no-fund", "--ignore-scripts", "--fetch-retries=1"]);
        return Path.Combine(installed, "node_modules", name);
    }

    /// <summary>Makes sure that the Windows build of a package of conda-forge is there.</summary>
    /// <returns>Its folder.</returns>
    /// <exception cref="MissingToolException">It is not there and cannot be installed.</exception>
    internal static Task<string> ForWindowsAsync(string name, string version) =>
        RequireAsync("micromamba", $"{name}-{version}-win-64", (_, folder) =>
        [
            "create", "--yes", "--quiet", "--prefix", folder, "--override-channels", "--channel", "conda-forge", "--platform", "win-64",
            $"{name}={version}",
        ]);

    /// <summary>Makes sure that a program of conda-forge is there.</summary>
    /// <returns>The path of the program.</returns>
    /// <exception cref="MissingToolException">It is not there and cannot be installed.</exception>
    internal static async Task<string> FromCondaAsync(string name, string version, string program)
    {
        MissingToolException.ThrowUnlessLinux(name);
        if (DebianTool.Find("micromamba") is null)
            throw MissingToolException.Create($"'{name}' of conda-forge cannot be installed: 'micromamba' is not on this machine.");
        var installed = await RequireAsync("micromamba", $"{name}={version}", (package, folder) =>
            ["create", "--yes", "--quiet", "--prefix", folder, "--override-channels", "--channel", "conda-forge", package]);
        return Path.Combine(installed, "bin", program);
    }

    /// <summary>Makes sure that a .NET tool is there.</summary>
    /// <returns>The path of the program.</returns>
    /// <exception cref="MissingToolException">It is not there and cannot be installed.</exception>
    internal static async Task<string> FromNuGetAsync(string name, string version, string program) => Path.Combine(
        await RequireAsync("dotnet", $"{name}@{version}", (package, folder) => ["tool", "install", package, "--tool-path", folder]),
        program);

    private static async Task<string> RequireAsync(string manager, string package, Func<string, string, string[]> install)
    {
        var all = UserFolder.For(manager);
        var folder = Path.Combine(all, package.Replace('=', '-'));
        using var alone = await FileLock.AcquireAsync($"{folder}.lock"); // the test projects run in separate processes
        if (Directory.Exists(folder))
            return folder;
        var begun = $"{folder}.begun";
        if (Directory.Exists(begun))
            Directory.Delete(begun, recursive: true); // of an installation that was interrupted
        var run = await Tool.RunAsync(manager, install(package, begun));
        if (run.ExitCode != 0)
            throw MissingToolException.Create($"The package '{package}' cannot be installed here: {run.Error.Trim()}");
        Directory.Move(begun, folder);
        Directory.CreateSymbolicLink(begun, folder); // some programs, such as PostgreSQL, remember where they were installed
        return folder;
    }
}
