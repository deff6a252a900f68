namespace Daybook.Plugins;

/// <summary>Loads, replaces and unloads plugins (assemblies of command handlers) while the book runs.</summary>
/// <remarks>
/// Each change replaces the handlers in all partitions together. New commands use the new handlers, commands in flight finish on the old
/// ones, and none fails because of the change. A rejected change has no effect.
/// </remarks>
public interface IPlugins
{
    /// <summary>The active plugins, ordered by name.</summary>
    IReadOnlyList<PluginStatus> List { get; }

    /// <summary>Loads a plugin from its folder and activates it. A previous version keeps running until the new one takes over.</summary>
    /// <param name="name">The name of the plugin, and of its folder.</param>
    /// <param name="cancellationToken">Stops waiting for other changes, and reading the files.</param>
    /// <exception cref="DaybookException">
    /// <see cref="ErrorCode.InvalidArgument"/>: the plugin was rejected; the message names the folder and the reason.
    /// </exception>
    ValueTask<PluginStatus> LoadAsync(string name, CancellationToken cancellationToken = default);

    /// <summary>
    /// Switches a plugin back to its previous version, without changing the files in its folder. A single-process book loads those files
    /// again when it next opens. In a cluster, the rollback survives restarts.
    /// </summary>
    /// <exception cref="DaybookException"><see cref="ErrorCode.InvalidArgument"/>: there is no such plugin or no earlier
    /// version.</exception>
    ValueTask<PluginStatus> RollBackAsync(string name, CancellationToken cancellationToken = default);

    /// <summary>
    /// Unloads a plugin, so that its commands become unknown, and keeps its folder. A single-process book loads the plugin again when it
    /// next opens. In a cluster, the removal survives restarts.
    /// </summary>
    /// <exception cref="DaybookException"><see cref="ErrorCode.InvalidArgument"/>: there is no such plugin, or another one requires
    /// it.</exception>
    ValueTask RemoveAsync(string name, CancellationToken cancellationToken = default);

    /// <summary>
    /// Re-enables a plugin's handlers that were quarantined (blocked after repeated failures), so that they receive commands again.
    /// </summary>
    /// <exception cref="DaybookException"><see cref="ErrorCode.InvalidArgument"/>: there is no such plugin.</exception>
    void Release(string name);
}
