using Daybook.Servers.ObjectStores;

namespace Daybook.Servers.Packages;

/// <summary>The programs that check the manual's commands and the workflows. They are installed on first use.</summary>
public static class DeveloperTools
{
    /// <summary>The path of PowerShell.</summary>
    public static Task<string> PowerShellAsync() => InstalledPackage.FromNuGetAsync("PowerShell", "7.6.10", "pwsh");

    /// <summary>The path of actionlint.</summary>
    public static Task<string> ActionlintAsync() => InstalledPackage.FromCondaAsync("actionlint", "1.7.12", "actionlint");
}
