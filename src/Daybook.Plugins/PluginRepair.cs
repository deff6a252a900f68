using Daybook.Core.Log;

namespace Daybook.Plugins;

/// <summary>Changes the record of plugins while no node runs. It never parses the old record, which may be damaged.</summary>
internal static class PluginRepair
{
    /// <returns>False if there was no record.</returns>
    public static async Task<bool> RemoveAsync(StoredBook book, CancellationToken cancellationToken)
    {
        if (await VersionWhileStoppedAsync(book, cancellationToken).ConfigureAwait(false) is not { } version)
            return false;
        await book.DeletePluginsAsync(version, cancellationToken).ConfigureAwait(false);
        return true;
    }

    /// <summary>Records all plugins in a folder, after they have loaded in an empty book.</summary>
    public static async Task<AgreedPlugins> ReplaceAsync(StoredBook book, string folder, CancellationToken cancellationToken)
    {
        var packages = await TryAsync(folder, cancellationToken).ConfigureAwait(false);
        var version = await VersionWhileStoppedAsync(book, cancellationToken).ConfigureAwait(false);
        var id = await BookImage.IdOfAsync(book, cancellationToken).ConfigureAwait(false);
        var plugins = await AgreedPlugins.UploadAsync(book with { Id = id }, packages, cancellationToken).ConfigureAwait(false);
        await plugins.WriteAsync(book, version, cancellationToken).ConfigureAwait(false);
        return plugins;
    }

    private static async Task<PluginPackage[]> TryAsync(string folder, CancellationToken cancellationToken)
    {
        if (!Directory.Exists(folder) || !Directory.EnumerateDirectories(folder).Any())
            throw new DaybookException(ErrorCode.InvalidArgument,
                $"There are no plugins in '{folder}'. Specify the folder that has one subfolder for each plugin. Nothing was changed.");
        try
        {
            var trial = await new DaybookBuilder().UseMemory().AddTimers().AddPlugins(folder)
                .OpenAsync(cancellationToken: cancellationToken).ConfigureAwait(false);
            await using (trial.ConfigureAwait(false))
                return [.. PluginHost.Of(trial)!.Modules.Select(plugin => plugin.Package)];
        }
        catch (DaybookException e)
        {
            throw new DaybookException(e.Code,
                $"{e.Message} Nothing was changed. If the plugin needs assemblies or services of your application, run 'daybook plugins " +
                "record remove' instead, and start a node that has this folder.", e);
        }
    }

    /// <summary>Running owners would adopt a change without having been asked, and give up their partitions if they cannot.</summary>
    private static async Task<long?> VersionWhileStoppedAsync(StoredBook book, CancellationToken cancellationToken)
    {
        var partitions = await book.CountPartitionsAsync(cancellationToken).ConfigureAwait(false);
        for (var number = 0; number < partitions; number++)
        {
            if (await book.HolderOfAsync(new PartitionId(number), cancellationToken).ConfigureAwait(false) is { } owner)
                throw new DaybookException(ErrorCode.AlreadyInUse,
                    $"The book is in use by {owner}. Stop all nodes, or change the plugins with IPlugins. Nothing was changed.");
        }
        return (await book.ReadPluginsAsync(cancellationToken).ConfigureAwait(false))?.Version;
    }
}
