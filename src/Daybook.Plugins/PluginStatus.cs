namespace Daybook.Plugins;

/// <summary>The status of an active plugin.</summary>
/// <param name="Name">The plugin's name, which is also its folder's name.</param>
/// <param name="Version">The version in the plugin's manifest.</param>
/// <param name="Commands">The names of the commands that the plugin handles.</param>
/// <param name="Quarantined">The commands that are blocked because their handler kept failing, each with its last error.</param>
/// <param name="PreviousVersion">The version that <see cref="IPlugins.RollBackAsync"/> restores, or null if there is none.</param>
/// <param name="IsReplacedInMemory">Whether an old version of the plugin is still in memory, waiting to be unloaded.</param>
/// <param name="Capabilities">
/// What the plugin's <c>plugin.json</c> says that it does besides handling commands. The list is informational, and Daybook does not
/// enforce it.
/// </param>
public sealed record PluginStatus(
    string Name, string Version, IReadOnlyList<string> Commands, IReadOnlyDictionary<string, string> Quarantined, string? PreviousVersion,
    bool IsReplacedInMemory, IReadOnlyList<string> Capabilities);
