using System.Text.Json;
using Daybook.Core.Log;

namespace Daybook.Plugins;

/// <summary>A version of a plugin that the silos of a book have agreed on.</summary>
/// <param name="Name">Its name.</param>
/// <param name="Version">Its version, for people.</param>
/// <param name="Ledger">The ledger with its files.</param>
/// <param name="Previous">What served before it; null when it was the first.</param>
internal sealed record AgreedPlugin(string Name, string Version, long Ledger, AgreedPlugin? Previous = null);

/// <summary>The coordination record of the plugins that all silos of a book serve.</summary>
/// <param name="Serving">The plugins, in the order in which they were loaded.</param>
/// <param name="Proposed">One that is about to serve, if every owner can load it.</param>
internal sealed record AgreedPlugins(IReadOnlyList<AgreedPlugin> Serving, AgreedPlugin? Proposed = null)
{
    /// <exception cref="DaybookException"><see cref="ErrorCode.InvalidArgument"/>: there is none.</exception>
    public AgreedPlugin this[string name] =>
        Find(name) ?? throw new DaybookException(ErrorCode.InvalidArgument, $"No plugin '{name}' is loaded.");

    public AgreedPlugin? Find(string name) => Serving.FirstOrDefault(plugin => plugin.Name == name);

    public AgreedPlugins Without(string name) => new([.. Serving.Where(plugin => plugin.Name != name)]);

    public AgreedPlugins With(AgreedPlugin next) => new([.. Without(next.Name).Serving, next]);

    /// <returns>The record and its version; null when there is none.</returns>
    public static async ValueTask<(AgreedPlugins Plugins, long Version)?> ReadAsync(
        StoredBook book, CancellationToken cancellationToken) =>
        await book.ReadPluginsAsync(cancellationToken).ConfigureAwait(false) is { } record
            ? (Parse(record.Value.Span, record.Key), record.Version)
            : null;

    /// <summary>Writes the files of plugins to ledgers, and returns a record that names them.</summary>
    public static async ValueTask<AgreedPlugins> UploadAsync(
        StoredBook book, IEnumerable<PluginPackage> packages, CancellationToken cancellationToken)
    {
        var plugins = new List<AgreedPlugin>();
        foreach (var package in packages)
        {
            var ledger = await PackageLedger.WriteAsync(book, package.All, cancellationToken).ConfigureAwait(false);
            plugins.Add(new AgreedPlugin(package.Name, package.Manifest.Version, ledger));
        }
        return new(plugins);
    }

    /// <summary>Adds the remedy to an error that the record causes.</summary>
    public static DaybookException Unusable(DaybookException cause) => new(cause.Code,
        $"{cause.Message} Nodes run the plugins that the book has recorded, not those in their folders. If no node can run them, stop " +
        "all nodes and run 'daybook plugins record remove', so that the next start records its folder, or 'daybook plugins record " +
        "replace'.", cause);

    /// <summary>Replaces the record.</summary>
    /// <param name="book">Keeps it.</param>
    /// <param name="version">The version that was read; null to create it.</param>
    /// <param name="cancellationToken">Stops waiting.</param>
    /// <returns>The new version.</returns>
    /// <exception cref="DaybookException"><see cref="ErrorCode.VersionMismatch"/>: another process was faster.</exception>
    public async ValueTask<long> WriteAsync(StoredBook book, long? version, CancellationToken cancellationToken)
    {
        var bytes = ToBytes();
        try
        {
            return (await book.WritePluginsAsync(bytes, version, cancellationToken).ConfigureAwait(false)).Version;
        }
        catch (DaybookException e) when (e is InDoubtException || e.Code == ErrorCode.VersionMismatch)
        {
            if (await book.ReadPluginsAsync(cancellationToken).ConfigureAwait(false) is { } there
                && there.Value.Span.SequenceEqual(bytes))
                return there.Version;
            throw new DaybookException(
                ErrorCode.VersionMismatch,
                    "Another process changed this book's plugins at the same time. Check the current plugins and try again.",
                e);
        }
    }

    public byte[] ToBytes() => JsonSerializer.SerializeToUtf8Bytes(this);

    /// <exception cref="DaybookException"><see cref="ErrorCode.Corrupted"/>.</exception>
    public static AgreedPlugins Parse(ReadOnlySpan<byte> bytes, string key)
    {
        try
        {
            return JsonSerializer.Deserialize<AgreedPlugins>(bytes) is { Serving: { } serving } agreed
                && serving.All(IsWhole) && (agreed.Proposed is null || IsWhole(agreed.Proposed)) ? agreed
                : throw new JsonException("A member is missing.");
        }
        catch (JsonException e)
        {
            throw Unusable(new(ErrorCode.Corrupted, $"The coordination record '{key}' is not a list of plugins: {e.Message}", e));
        }
    }

    private static bool IsWhole(AgreedPlugin? plugin) =>
        plugin is { Name: not null, Version: not null, Ledger: >= 0 } && (plugin.Previous is null || IsWhole(plugin.Previous));
}
