using System.IO.Compression;
using Daybook.Core.Log;

namespace Daybook.Plugins;

/// <summary>Keeps the files of a plugin in a ledger of the book, where every silo can read them, as a zip archive.</summary>
internal static class PackageLedger
{
    private const int MostChunk = 256 * 1024;

    public static async ValueTask<long> WriteAsync(
        StoredBook storage, IReadOnlyDictionary<string, byte[]> files, CancellationToken cancellationToken)
    {
        var archive = Archive(files);
        var writer = await storage.CreatePluginLedgerAsync(cancellationToken).ConfigureAwait(false);
        await using var disposing = writer.ConfigureAwait(false);
        var chunk = Math.Min(MostChunk, storage.Ledgers.MaxEntryBytes);
        for (var at = 0; at < archive.Length; at += chunk)
            await writer.AppendAsync(archive.AsMemory(at, Math.Min(chunk, archive.Length - at))).ConfigureAwait(false);
        await writer.CloseAsync(cancellationToken).ConfigureAwait(false);
        return writer.Id.Value;
    }

    public static async ValueTask<SortedDictionary<string, byte[]>> ReadAsync(
        StoredBook storage, long ledger, CancellationToken cancellationToken)
    {
        var reader = await storage.Ledgers.OpenAsync(new LedgerId(ledger), cancellationToken).ConfigureAwait(false);
        using var archive = new MemoryStream();
        await foreach (var entry in reader.ReadAsync(new EntryId(0), reader.LastAddConfirmed, cancellationToken).ConfigureAwait(false))
            archive.Write(entry.Data.Span);
        try
        {
            return Extract(archive);
        }
        catch (Exception e) when (e is InvalidDataException or IOException or ArgumentException)
        {
            throw new DaybookException(ErrorCode.Corrupted, $"Ledger {ledger} does not contain a plugin: {e.Message}", e);
        }
    }

    private static SortedDictionary<string, byte[]> Extract(MemoryStream archive)
    {
        using var zip = new ZipArchive(archive, ZipArchiveMode.Read);
        var files = new SortedDictionary<string, byte[]>(StringComparer.Ordinal);
        foreach (var file in zip.Entries)
        {
            using var content = file.Open();
            var bytes = new byte[file.Length];
            content.ReadExactly(bytes);
            files.Add(file.FullName, bytes);
        }
        return files.ContainsKey(PluginManifest.FileName) ? files : throw new InvalidDataException("It has no manifest.");
    }

    private static byte[] Archive(IReadOnlyDictionary<string, byte[]> files)
    {
        using var archive = new MemoryStream();
        using (var zip = new ZipArchive(archive, ZipArchiveMode.Create, leaveOpen: true))
        {
            foreach (var (name, bytes) in files)
            {
                using var content = zip.CreateEntry(name).Open();
                content.Write(bytes);
            }
        }
        return archive.ToArray();
    }
}
