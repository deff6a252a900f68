using Daybook.Core.Log;
using Daybook.Diagnostics;
using Daybook.Jobs;
using Daybook.Scheduling;
using Microsoft.Extensions.Logging;

namespace Daybook.Plugins;

/// <summary>
/// Has all silos of a book serve the same versions of its plugins. The coordinator has the record of them, and ledgers have their files. A
/// change is proposed first: when every owner of a partition can load it, the record names it, and all adopt it. A silo that cannot serve
/// what the record names owns nothing.
/// </summary>
/// <param name="folder">Has the plugins that can be loaded from this silo.</param>
/// <param name="host">The plugins of this silo.</param>
internal sealed partial class PluginAgreement(string folder, PluginHost host)
{
    private static readonly TimeSpan s_pause = TimeSpan.FromSeconds(5);
    private readonly ILogger _log = host.Logging.CreateSafeLogger<PluginAgreement>();
    private readonly PluginRecordWarning _size = new(host.Logging.CreateSafeLogger<PluginAgreement>());
    private readonly AsyncLock _agreeing = new(host.Scheduler);
    private readonly bool _hasFolder = Directory.Exists(folder);
    private volatile StoredBook? _storage;
    private (AgreedPlugin Plugin, long? Version)? _tried;

    /// <summary>What was agreed on when this silo looked last.</summary>
    public AgreedPlugins Last { get; private set; } = new([]);

    private StoredBook Storage =>
        _storage ?? throw new DaybookException(ErrorCode.Unavailable, "The store of the book is not open yet; try again.");

    /// <summary>Serves what the record names.</summary>
    /// <param name="storage">The store of the book.</param>
    /// <param name="considers">Only finds out whether what is proposed can serve here, with all else that was agreed on.</param>
    /// <param name="cancellationToken">Stops waiting.</param>
    public async ValueTask AgreeAsync(StoredBook storage, bool considers, CancellationToken cancellationToken)
    {
        using var turn = await _agreeing.EnterAsync(cancellationToken).ConfigureAwait(false);
        if (_storage is null)
            StartJob(storage);
        _storage = storage;
        var (agreed, version) = await ReadAsync(cancellationToken).ConfigureAwait(false);
        _size.Observe(agreed, version ?? 0);
        if (!considers)
            await ServeAsync(agreed, cancellationToken).ConfigureAwait(false);
        else if (agreed.Proposed is { } proposed && (proposed, version) != _tried)
        {
            await TryAsync(agreed.With(proposed), cancellationToken).ConfigureAwait(false);
            _tried = (proposed, version); // each partition asks
        }
    }

    /// <summary>Finds out whether <see cref="AgreeAsync"/> would succeed, and writes nothing.</summary>
    public async ValueTask CheckAsync(StoredBook storage, CancellationToken cancellationToken)
    {
        if (await AgreedPlugins.ReadAsync(storage, cancellationToken).ConfigureAwait(false) is not var (agreed, _))
        {
            await TryFolderAsync(storage, cancellationToken).ConfigureAwait(false);
            return;
        }
        try
        {
            await host.CheckAsync(now => NextAsync(storage, now, agreed, cancellationToken), storage, cancellationToken)
                .ConfigureAwait(false);
        }
        catch (DaybookException e) when (IsUnusable(e))
        {
            throw AgreedPlugins.Unusable(e);
        }
    }

    public async ValueTask LoadAsync(PluginPackage package, CancellationToken cancellationToken)
    {
        var ledger = await PackageLedger.WriteAsync(Storage, package.All, cancellationToken).ConfigureAwait(false);
        (AgreedPlugins Plugins, long? Version) accepted;
        try
        {
            accepted = await ProposeAsync(
                agreed => new AgreedPlugin(package.Name, package.Manifest.Version, ledger, agreed.Find(package.Name)),
                cancellationToken).ConfigureAwait(false);
        }
        catch (DaybookException e) when (e.Code == ErrorCode.InvalidArgument) // it was refused, so no record will name it
        {
            await Storage.Ledgers.DeleteAsync(new LedgerId(ledger), CancellationToken.None).ConfigureAwait(false);
            throw;
        }
        await DecideAsync(accepted, cancellationToken).ConfigureAwait(false);
    }

    public async ValueTask RollBackAsync(string name, CancellationToken cancellationToken) => await DecideAsync(
        await ProposeAsync(
            agreed => agreed[name].Previous is { } previous ? previous with { Previous = agreed[name] }
                : throw new DaybookException(ErrorCode.InvalidArgument,
                $"The plugin '{name}' has no previous version to roll back to."),
            cancellationToken).ConfigureAwait(false),
        cancellationToken).ConfigureAwait(false);

    public async ValueTask RemoveAsync(string name, CancellationToken cancellationToken)
    {
        var (agreed, version) = await ReadAsync(cancellationToken).ConfigureAwait(false);
        _ = agreed[name];
        await TryAsync(agreed.Without(name), cancellationToken).ConfigureAwait(false);
        await DecideAsync((agreed.Without(name), version), cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Tries another version here, and then asks every owner to.</summary>
    /// <returns>What will have been agreed on, and the version of the record that it replaces.</returns>
    private async ValueTask<(AgreedPlugins Plugins, long? Version)> ProposeAsync(
        Func<AgreedPlugins, AgreedPlugin> change, CancellationToken cancellationToken)
    {
        var (agreed, version) = await ReadAsync(cancellationToken).ConfigureAwait(false);
        var next = change(agreed);
        next = next with { Previous = next.Previous is { } previous ? previous with { Previous = null } : null };
        await TryAsync(agreed.With(next), cancellationToken).ConfigureAwait(false);
        version = await (agreed with { Proposed = next }).WriteAsync(Storage, version, cancellationToken).ConfigureAwait(false);
        try
        {
            using (await _agreeing.EnterAsync(cancellationToken).ConfigureAwait(false))
                _tried = (next, version);
            await host.AgreeEverywhereAsync(considers: true, cancellationToken).ConfigureAwait(false);
        }
        catch
        {
            Task withdrawn = (agreed with { Proposed = null }).WriteAsync(Storage, version, CancellationToken.None).AsTask();
            await withdrawn.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing); // a proposal that stays is in nobody's way
            throw;
        }
        return (agreed.With(next), version);
    }

    /// <summary>Writes what is agreed on from now on, and has this silo and all owners serve it. One that cannot be reached does so before
    /// it owns another partition, or within seconds.</summary>
    private async ValueTask DecideAsync((AgreedPlugins Plugins, long? Version) next, CancellationToken cancellationToken)
    {
        await next.Plugins.WriteAsync(Storage, next.Version, cancellationToken).ConfigureAwait(false);
        await AgreeAsync(Storage, considers: false, cancellationToken).ConfigureAwait(false);
        await host.AgreeEverywhereAsync(considers: false, cancellationToken).ConfigureAwait(false);
    }

    private async ValueTask ServeAsync(AgreedPlugins agreed, CancellationToken cancellationToken)
    {
        Last = agreed;
        try
        {
            await host.ChangeAsync(now => NextAsync(Storage, now, agreed, cancellationToken), cancellationToken).ConfigureAwait(false);
        }
        catch (DaybookException e) when (IsUnusable(e))
        {
            var unusable = AgreedPlugins.Unusable(e);
            host.StepDown(unusable);
            throw unusable;
        }
        catch (DaybookException e)
        {
            host.StepDown(e);
            throw;
        }
    }

    private ValueTask TryAsync(AgreedPlugins next, CancellationToken cancellationToken) =>
        host.CheckAsync(now => NextAsync(Storage, now, next, cancellationToken), Storage, cancellationToken);

    private static bool IsUnusable(DaybookException e) =>
        e.Code is ErrorCode.InvalidArgument or ErrorCode.Corrupted or ErrorCode.NoSuchLedger;

    private async ValueTask<(AgreedPlugins Plugins, long? Version)> ReadAsync(CancellationToken cancellationToken) =>
        await AgreedPlugins.ReadAsync(Storage, cancellationToken).ConfigureAwait(false)
        ?? await BeginAsync(cancellationToken).ConfigureAwait(false);

    /// <summary>The first silo of a book tries what its folder has, and records it. A missing folder may be a mistyped path, so it is not
    /// recorded as empty.</summary>
    private async ValueTask<(AgreedPlugins Plugins, long? Version)> BeginAsync(CancellationToken cancellationToken)
    {
        if (await TryFolderAsync(Storage, cancellationToken).ConfigureAwait(false) is not { } packages)
            return (new AgreedPlugins([]), null);
        var first = await AgreedPlugins.UploadAsync(Storage, packages, cancellationToken).ConfigureAwait(false);
        try
        {
            return (first, await first.WriteAsync(Storage, null, cancellationToken).ConfigureAwait(false));
        }
        catch (DaybookException e) when (e.Code == ErrorCode.VersionMismatch) // another silo was faster
        {
            return await AgreedPlugins.ReadAsync(Storage, cancellationToken).ConfigureAwait(false)
                ?? throw new DaybookException(ErrorCode.Unavailable, "The silos have not agreed on plugins yet; try again.");
        }
    }

    /// <returns>The plugins in the folder; null if it is missing.</returns>
    private async ValueTask<List<PluginPackage>?> TryFolderAsync(StoredBook storage, CancellationToken cancellationToken)
    {
        if (!_hasFolder || !Directory.Exists(folder))
            return null;
        var packages = PluginPackage.AllIn(folder, host.Options).ToList();
        await host.CheckAsync(_ => new(packages.ConvertAll(package => new LoadedPlugin(package, host))), storage, cancellationToken)
            .ConfigureAwait(false);
        return packages;
    }

    /// <summary>The present set with what the record names in its place.</summary>
    private async ValueTask<IReadOnlyList<LoadedPlugin>> NextAsync(
        StoredBook storage, IReadOnlyList<LoadedPlugin> now, AgreedPlugins agreed, CancellationToken cancellationToken)
    {
        foreach (var gone in now.Where(plugin => agreed.Find(plugin.Name) is null))
            now = now.Without(gone.Name);
        foreach (var plugin in agreed.Serving.Where(plugin => now.Find(plugin.Name)?.Package.Ledger != plugin.Ledger))
            now = now.With(await PackageAsync(storage, plugin, cancellationToken).ConfigureAwait(false), host);
        return now;
    }

    private async ValueTask<PluginPackage> PackageAsync(StoredBook storage, AgreedPlugin plugin, CancellationToken cancellationToken) =>
        PluginPackage.Of(plugin.Name, await PackageLedger.ReadAsync(storage, plugin.Ledger, cancellationToken)
            .ConfigureAwait(false), host.Options) with { Ledger = plugin.Ledger };

    /// <summary>Looks at the record now and then: a silo that owns no partition is not asked.</summary>
    private void StartJob(StoredBook storage) => IBookHost.Of(host.Book).Node.Jobs.Start(
        new("plugins") { First = NextRun.After(s_pause), Backoff = new(s_pause, s_pause), LogFailure = e => LogNotServed(e.Message) },
        async (_, token) =>
        {
            await AgreeAsync(_storage ?? storage, considers: false, token).ConfigureAwait(false);
            return NextRun.After(s_pause);
        },
        host.Closing);

    [LoggerMessage(
        3201, LogLevel.Error,
        "This silo cannot serve the plugins that the silos have agreed on, and owns no partition until it can: {Reason}")]
    private partial void LogNotServed(string reason);
}
