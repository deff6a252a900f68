using System.Buffers;
using System.Globalization;
using Daybook.Core.Log;

namespace Daybook.Tiering.Backups;

/// <summary>
/// The backups in an under-store. Each has an object that marks its beginning, and, once it is whole, its manifest. Ledgers are copied
/// beside them, under the id of their book, and belong to all backups whose manifests name them.
/// </summary>
internal sealed class BackupObjects(IUnderStore under)
{
    private const string Top = "backups";
    private const string Ledgers = "ledgers";
    private const string Form = "yyyy-MM-dd'T'HH.mm.ss'Z'";
    private const int PartBytes = 1 << 20;

    public IUnderStore Under => under;

    /// <summary>A larger manifest is stored in several objects. An encrypted under-store needs some room itself.</summary>
    public int ManifestObjectBytes { get; init; } = IUnderStore.MaxObjectBytes - (1 << 20);

    /// <summary>The prefix of a book's ledgers.</summary>
    public static string LedgersOf(Guid book) => $"{Ledgers}/{book:N}";

    /// <summary>The names of all backups, oldest first, and whether they are whole:
    /// one that is not is under way or was broken off.</summary>
    public async ValueTask<IReadOnlyList<(string Name, bool IsWhole)>> ListAsync(CancellationToken cancellationToken)
    {
        var found = new SortedDictionary<string, bool>(StringComparer.Ordinal);
        await foreach (var name in under.ListAsync(Top, cancellationToken).ConfigureAwait(false))
        {
            if (name.Split('/') is [_, var backup, ("begun" or "manifest") and var part])
                found[backup] = found.GetValueOrDefault(backup) || part == "manifest";
        }
        return [.. found.Select(backup => (backup.Key, backup.Value))];
    }

    /// <summary>The manifests of all whole backups, oldest first. One that is dropped meanwhile is left out.</summary>
    public async ValueTask<IReadOnlyList<(string Name, BookImage Manifest)>> ReadAllAsync(CancellationToken cancellationToken)
    {
        var manifests = new List<(string Name, BookImage Manifest)>();
        foreach (var (name, _) in (await ListAsync(cancellationToken).ConfigureAwait(false)).Where(backup => backup.IsWhole))
        {
            try
            {
                manifests.Add((name, await ReadAsync(name, cancellationToken).ConfigureAwait(false)));
            }
            catch (DaybookException e) when (e.Code == ErrorCode.NoSuchObject)
            {
                continue;
            }
        }
        return manifests;
    }

    /// <summary>The newest whole backup of a book that can be read; null when there is none.</summary>
    public async ValueTask<BookImage?> FindNewestAsync(Guid book, CancellationToken cancellationToken)
    {
        foreach (var (name, _) in (await ListAsync(cancellationToken).ConfigureAwait(false)).Where(backup => backup.IsWhole).Reverse())
        {
            try
            {
                if (await ReadAsync(name, cancellationToken).ConfigureAwait(false) is var manifest && manifest.Book == book)
                    return manifest;
            }
            catch (DaybookException e) when (e.Code is ErrorCode.NoSuchObject or ErrorCode.Corrupted or ErrorCode.NewerFormat)
            {
                continue;
            }
        }
        return null;
    }

    /// <exception cref="DaybookException"><see cref="ErrorCode.NoSuchObject"/>, <see cref="ErrorCode.Corrupted"/>,
    /// <see cref="ErrorCode.NewerFormat"/>.</exception>
    public async ValueTask<BookImage> ReadAsync(string name, CancellationToken cancellationToken)
    {
        try
        {
            var manifest = await ReadObjectAsync(ManifestOf(name), cancellationToken).ConfigureAwait(false);
            if (BackupManifest.PartsOf(under.Place, ManifestOf(name), manifest.Span) is var parts and > 0)
                manifest = await JoinAsync(name, parts, cancellationToken).ConfigureAwait(false);
            return BackupManifest.Parse(under.Place, ManifestOf(name), manifest.Span);
        }
        catch (DaybookException e) when (e.Code == ErrorCode.NoSuchObject)
        {
            throw NoSuchBackup(name, e);
        }
    }

    /// <summary>Marks the beginning of a backup, named by its time. Names give the order, so it is later than all others even if the
    /// clock was set back. From now on no ledger is deleted that it may refer to.</summary>
    /// <param name="now">The time.</param>
    /// <param name="id">An id that no other backup has.</param>
    /// <param name="cancellationToken">Stops waiting.</param>
    /// <returns>The name.</returns>
    public async ValueTask<string> BeginAsync(DateTimeOffset now, Guid id, CancellationToken cancellationToken)
    {
        if (await ListAsync(cancellationToken).ConfigureAwait(false) is [.., var (last, _)]
            && DateTimeOffset.TryParseExact(last, Form, CultureInfo.InvariantCulture, DateTimeStyles.AssumeUniversal, out var named)
            && named > now)
            now = named;
        for (; ; now = now.AddSeconds(1))
        {
            var name = now.UtcDateTime.ToString(Form, CultureInfo.InvariantCulture);
            try
            {
                await under.PutAsync(MarkOf(name), id.ToByteArray(), cancellationToken).ConfigureAwait(false);
                return name;
            }
            catch (DaybookException e) when (e.Code == ErrorCode.VersionMismatch)
            {
                continue; // another one began in the same second
            }
        }
    }

    /// <summary>Makes a backup whole.</summary>
    public async ValueTask CompleteAsync(string name, BookImage manifest, CancellationToken cancellationToken)
    {
        var bytes = manifest.ToBytes();
        if (bytes.Length > ManifestObjectBytes)
        {
            var parts = 0;
            foreach (var part in bytes.Chunk(ManifestObjectBytes))
                await under.PutAsync(PartOf(name, parts++), part, cancellationToken).ConfigureAwait(false);
            bytes = BackupManifest.HeadOf(parts);
        }
        await under.PutAsync(ManifestOf(name), bytes, cancellationToken).ConfigureAwait(false);
    }

    /// <summary>
    /// Deletes a backup, and then the ledgers that no manifest names. Those are listed first, and nothing is deleted while a backup is
    /// under way: so a backup that begins later refers to none of them, and one that has ended shows in the manifests which it needs.
    /// </summary>
    /// <exception cref="DaybookException"><see cref="ErrorCode.NoSuchObject"/>: there is no such backup.</exception>
    public async ValueTask DropAsync(string name, CancellationToken cancellationToken)
    {
        if (!(await ListAsync(cancellationToken).ConfigureAwait(false)).Any(backup => backup.Name == name))
            throw NoSuchBackup(name);
        var copied = await under.ListAsync(Ledgers, cancellationToken).ToListAsync(cancellationToken).ConfigureAwait(false);
        await under.DeleteAsync(ManifestOf(name), cancellationToken).ConfigureAwait(false);
        foreach (var part in await under.ListAsync(PartsOf(name), cancellationToken).ToListAsync(cancellationToken).ConfigureAwait(false))
            await under.DeleteAsync(part, cancellationToken).ConfigureAwait(false);
        await under.DeleteAsync(MarkOf(name), cancellationToken).ConfigureAwait(false);
        if ((await ListAsync(cancellationToken).ConfigureAwait(false)).Any(backup => !backup.IsWhole))
            return;
        var needed = (await ReadAllAsync(cancellationToken).ConfigureAwait(false)).SelectMany(backup => backup.Manifest.Copies())
            .ToLookup(copy => copy.Ledger.ToString(), copy => copy.Copy);
        foreach (var each in copied)
        {
            if (each.Split('/') is not [_, _, var ledger, _, _] || !needed[ledger].Any(copy => copy.Has(each)))
                await under.DeleteAsync(each, cancellationToken).ConfigureAwait(false);
        }
    }

    /// <summary>A missing part is damage unless the backup was dropped meanwhile; otherwise its ledgers would look unused.</summary>
    private async ValueTask<ReadOnlyMemory<byte>> JoinAsync(string name, int parts, CancellationToken cancellationToken)
    {
        var whole = new ArrayBufferWriter<byte>();
        try
        {
            for (var i = 0; i < parts; i++)
                whole.Write((await ReadObjectAsync(PartOf(name, i), cancellationToken).ConfigureAwait(false)).Span);
            return whole.WrittenMemory;
        }
        catch (DaybookException e) when (e.Code == ErrorCode.NoSuchObject)
        {
            await ReadObjectAsync(ManifestOf(name), cancellationToken).ConfigureAwait(false);
            throw new DaybookException(ErrorCode.Corrupted, e.Message, e);
        }
    }

    private async ValueTask<ReadOnlyMemory<byte>> ReadObjectAsync(string name, CancellationToken cancellationToken)
    {
        var (bytes, filled) = (new byte[PartBytes], 0);
        while (await under.ReadAsync(name, filled, bytes.AsMemory(filled), cancellationToken).ConfigureAwait(false) is var read and > 0)
        {
            filled += read;
            if (filled == bytes.Length)
                Array.Resize(ref bytes, 2 * bytes.Length);
        }
        return bytes.AsMemory(0, filled);
    }

    private DaybookException NoSuchBackup(string name, Exception? inner = null) => new(ErrorCode.NoSuchObject,
        $"There is no complete backup '{name}' in {under.Place}. Specify one that {nameof(BackupPlace)}.{nameof(BackupPlace.ListAsync)} " +
        "or 'daybook backups list' shows.", inner);

    private static string MarkOf(string name) => $"{Top}/{name}/begun";

    private static string ManifestOf(string name) => $"{Top}/{name}/manifest";

    private static string PartsOf(string name) => $"{Top}/{name}/parts";

    private static string PartOf(string name, int number) => string.Create(CultureInfo.InvariantCulture, $"{PartsOf(name)}/{number}");
}
